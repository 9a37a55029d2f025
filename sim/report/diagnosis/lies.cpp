#include "sim/report/diagnosis/lies.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <string_view>
#include <tuple>
#include <utility>
#include <vector>

#include "core/text/to_text.hpp"

namespace lockstep::sim::diagnosis {
namespace {

constexpr std::size_t most_lies = 5;

// From the weakest to the strongest.
enum class Influence : std::uint8_t { none, ignored_extra, withheld, acted_on };

// One step's identical lie to one or more receivers.
struct GroupedLie {
  const LinkedStep* step = nullptr;
  const TracedSend* send = nullptr;
  std::string receivers = {};
  std::pair<Influence, std::size_t> nearness = {};  // with the line at which it took effect
};

bool is_a_lie(const TracedSend& send) { return !send.original.empty() || !send.altered.empty(); }

bool has_visible_result(const LinkedStep& step) {
  return !step.traced.effects.empty() || step.previous == nullptr ||
         step.previous->traced.state != step.traced.state;
}

// Walks backwards through a run, and keeps track of the steps that could have influenced a root.
class CauseSweep {
 public:
  CauseSweep(const std::vector<MarkedStep>& roots, bool takes_all) : takes_all_(takes_all) {
    for (const MarkedStep& root : roots) awaited_.insert(root.step);
  }

  void visit(const LinkedStep& step) {
    const std::pair machine(step.traced.node, step.traced.second_copy);
    if (awaited_.erase(&step) == 0 && !takes_all_ && !machines_.contains(machine)) return;
    machines_.insert(machine);
    if (step.trigger != nullptr) awaited_.insert(step.trigger);
    if (step.traced.message == 0) return;
    const LinkedStep*& receipt = receipts_[step.traced.message];
    if (receipt == nullptr || has_visible_result(step)) receipt = &step;
  }

  // REQUIRES: all steps after `step` have been visited.
  [[nodiscard]] std::pair<Influence, std::size_t> nearness(const LinkedStep& step,
                                                           const TracedSend& send) const {
    const auto receipt = receipts_.find(send.id);
    if (!send.altered.empty() && receipt != receipts_.end()) {
      const Influence ignored =
          send.original.empty() ? Influence::ignored_extra : Influence::withheld;
      return {has_visible_result(*receipt->second) ? Influence::acted_on : ignored,
              receipt->second->line};
    }
    const bool is_missed =
        send.altered.empty() && (takes_all_ || machines_.contains({send.to, send.to_second_copy}));
    return {is_missed ? Influence::withheld : Influence::none, step.line};
  }

 private:
  bool takes_all_;
  std::set<const LinkedStep*> awaited_;
  std::set<std::pair<NodeId, bool>> machines_;           // each with a later step among the causes
  std::map<std::uint64_t, const LinkedStep*> receipts_;  // by message
};

void add_lies_of(const LinkedStep& step, const CauseSweep& causes, std::vector<GroupedLie>& all) {
  std::map<std::pair<std::string_view, std::string_view>, std::size_t> places;
  for (const TracedSend& send : step.traced.sent) {
    if (!is_a_lie(send)) continue;
    const auto [place, is_new] = places.try_emplace({send.original, send.altered}, all.size());
    if (is_new) all.push_back({&step, &send});
    GroupedLie& lie = all[place->second];
    const std::string receiver = " " + display_name(send.to) + (send.to_second_copy ? "'" : "");
    if ((lie.receivers + " ").find(receiver + " ") == std::string::npos) lie.receivers += receiver;
    lie.nearness = std::max(lie.nearness, causes.nearness(step, send));
  }
}

Lie described_lie(const GroupedLie& lie, bool is_first) {
  const TracedSend& send = *lie.send;
  const char* const verb = send.original.empty()  ? "composed"
                           : send.altered.empty() ? "omitted"
                                                  : "altered";
  return {lie.step, send.original, send.altered,
          fmt::format("{} a message to{}{}{}", verb, lie.receivers,
                      is_first ? " (the first lie of the run)" : "",
                      lie.nearness.first == Influence::none ? " (may be unrelated)" : "")};
}

}  // namespace

void find_lies(const TraceIndex& trace, ExplainedViolation& found) {
  const bool blames_no_step = !found.note.empty() || found.is_about_liveness();
  CauseSweep causes(found.marks, blames_no_step);
  const std::uint64_t last = blames_no_step || found.marks.empty()
                                 ? found.last_step
                                 : found.marks.back().step->traced.number;
  std::vector<GroupedLie> all;
  for (auto step = trace.steps.rbegin(); step != trace.steps.rend(); ++step) {
    if (step->traced.number > last) continue;
    causes.visit(*step);
    add_lies_of(*step, causes, all);
  }
  if (all.empty()) return;
  const auto order_of = [](const GroupedLie& lie) { return std::tuple(lie.step->line, lie.send); };
  const GroupedLie first = std::ranges::min(all, {}, order_of);
  const auto is_first = [&](const GroupedLie& lie) { return lie.send == first.send; };
  std::ranges::stable_sort(all, std::greater(), &GroupedLie::nearness);
  const std::size_t total = all.size();
  all.resize(std::min(total, most_lies));
  if (blames_no_step && std::ranges::none_of(all, is_first)) all.push_back(first);
  for (const GroupedLie& lie : all)
    found.lies.push_back(described_lie(lie, blames_no_step && total > 1 && is_first(lie)));
  found.lies_left_out = total - all.size();
}

}  // namespace lockstep::sim::diagnosis
