#include "sim/world/trace/story.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <iterator>
#include <map>
#include <utility>

#include "core/text/one_line.hpp"
#include "core/text/to_text.hpp"
#include "sim/scenario/fault_spec.hpp"
#include "sim/world/trace/client_story.hpp"
#include "sim/world/trace/leadership.hpp"
#include "sim/world/trace/program_events.hpp"

namespace lockstep::sim {

namespace {

// What is left out first when there is too much to tell.
enum class Weight : std::uint8_t { detail, news, always };

struct Happening {
  Instant at;
  Weight weight = Weight::news;
  std::string text;
};

std::string clock(Instant at) {
  const std::int64_t us = (at.ns() + 500) / 1000;
  if (at.ns() != 0 && at.ns() < 10'000'000)
    return fmt::format("{:>4}.{:03} ms", us / 1000, us % 1000);
  const std::int64_t ms = (at.ns() + 500'000) / 1'000'000;
  return fmt::format("{:>4}.{:03} s ", ms / 1000, ms % 1000);
}

std::string_view noun(std::string_view kind) {
  if (kind == "edit") return "the edit";
  if (kind == "second_copy") return "the second copy's fault";
  const FaultSpec* spec = find_fault_spec(kind);
  return spec == nullptr ? "the order" : std::string_view(spec->story.noun);
}

const TracedFault* latest_before(const std::vector<const TracedFault*>& faults, Instant at) {
  const auto after = std::partition_point(
      faults.begin(), faults.end(), [&](const TracedFault* fault) { return fault->at <= at; });
  return after == faults.begin() ? nullptr : *std::prev(after);
}

std::string group_and_term(const Reign& reign) {
  const std::string group = reign.group.empty() ? "" : " of group " + text::one_line(reign.group);
  return reign.term == 0 ? group : fmt::format("{} in term {}", group, reign.term);
}

std::string leads(const Reign& reign) {
  const std::string_view verb = reign.role == "leader" ? "is leader" : "is coordinator";
  return fmt::format("{} {}{}", display_name(reign.node), verb, group_and_term(reign));
}

// A request that the scenario repeats very often is background load. It takes one line, and is not
// named as the fault before an election.
struct RepeatedRequest {
  Instant first, last;
  std::size_t times = 0;
};

std::map<std::string_view, RepeatedRequest> background_load(const std::vector<TraceLine>& lines) {
  static constexpr std::size_t least_times = 50;
  std::map<std::string_view, RepeatedRequest> requests;
  for (const TraceLine& line : lines) {
    const auto* fault = std::get_if<TracedFault>(&line);
    if (fault == nullptr || fault->kind != "tell") continue;
    RepeatedRequest& request = requests[fault->text];
    if (request.times++ == 0) request.first = fault->at;
    request.last = fault->at;
  }
  std::erase_if(requests, [](const auto& one) { return one.second.times < least_times; });
  return requests;
}

class Teller {
 public:
  Teller(const std::vector<TraceLine>& lines)
      : reigns_(read_leadership(lines).reigns), load_(background_load(lines)) {
    for (const TraceLine& line : lines) {
      if (const auto* fault = std::get_if<TracedFault>(&line);
          fault != nullptr && fault->kind != "skipped" && fault->kind != "round" &&
          fault->kind != "cycle" && !load_.contains(fault->text))
        faults_.push_back(fault);
    }
    const std::vector<ProgramEvent> events = read_program_events(lines);
    is_of_programs_ = !events.empty();
    for (const TraceLine& line : lines) std::visit([&](const auto& item) { tell(item); }, line);
    for (const ProgramEvent& event : events) tell(event);
    for (const auto& [text, request] : load_) {
      happenings_.push_back({request.first, Weight::detail,
                             fmt::format("{}, {} times until {}", text, request.times,
                                         rounded(request.last.since_start()))});
    }
    for (std::size_t i = 0; i < reigns_.size(); ++i) tell_reign(i);
    std::stable_sort(happenings_.begin(), happenings_.end(),
                     [](const Happening& a, const Happening& b) { return a.at < b.at; });
  }
  [[nodiscard]] std::vector<Happening> take() { return std::move(happenings_); }

 private:
  // What a protocol has words for, and what a real peer of the files was seen to do.
  void tell(const TracedStep& step) {
    if (!step.news.empty() && !holds_program_events(step.news))
      happenings_.push_back({step.at, Weight::news, step.news});
    if (step.event != "noticed" || step.role != "peer") return;
    const bool joins = step.name == "neighbour_joined";
    happenings_.push_back({step.at, joins ? Weight::detail : Weight::news,
                           display_name(step.node) + " " + step.text});
  }
  void tell(const ProgramEvent& event) {
    const std::string who = display_name(event.node);
    if (event.kind == ProgramEvent::Kind::lost)
      happenings_.push_back({event.at, Weight::detail, who + " loses " + event.text});
    if (event.kind == ProgramEvent::Kind::exited)
      happenings_.push_back({event.at, Weight::news, who + " " + event.text});
  }
  void tell(const TracedDrop&) {}
  void tell(const TracedFault& fault) {
    if (load_.contains(fault.text)) return;
    std::string text = fault.text.empty() ? fault.kind : fault.text;
    for (const NodeId node : fault.nodes) {
      const Reign* reign = reign_before(node, fault.at);
      if (reign == nullptr || fault.kind == "restart") continue;
      text += fmt::format(" ({} {} {}{})", display_name(node),
                          fault.kind == "resume" ? "is still" : "was", reign->role,
                          group_and_term(*reign) + other_groups(*reign, fault.at));
    }
    const Weight weight =
        fault.kind == "skipped" || fault.kind == "tell" ? Weight::detail : Weight::news;
    happenings_.push_back({fault.at, weight, std::move(text)});
  }
  void tell(const TracedViolation& violation) {
    // The steps of programs explain nothing, and further violations usually repeat the first one.
    if (is_of_programs_) {
      const std::string text = std::exchange(has_violation_, true) ? "" : ": " + violation.text;
      happenings_.push_back(
          {violation.at, Weight::always, "invariant violated: " + violation.rule + text});
      return;
    }
    // A check of the whole cluster has nothing to do with the latest step.
    const bool at_step = violation.step != 0 && violation.node != nobody;
    const std::string where = at_step ? fmt::format(", step {}", violation.step) : "";
    happenings_.push_back(
        {violation.at, Weight::always,
         fmt::format("invariant violated: {}{}: {}", violation.rule, where, violation.text)});
  }

  void tell_reign(std::size_t place) {
    const Reign& reign = reigns_[place];
    const TracedFault* fault = latest_before(faults_, reign.began);
    std::string text = leads(reign);
    if (fault != nullptr && fault->at == reign.began)
      text += fmt::format(": at {}", noun(fault->kind));
    else if (fault != nullptr)
      text += fmt::format(": {} after {}", rounded(reign.began - fault->at), noun(fault->kind));
    else if (reign.began == Instant())
      text += " from the start";
    else if (place == 0)
      text += fmt::format(" (elected {} after the start)", rounded(reign.began.since_start()));
    happenings_.push_back({reign.began, Weight::news, std::move(text)});
    if (reign.ended && !reign.crashed && !hands_group_over(place)) tell_end(place);
  }
  // Groups move their leaders often, and the successor's line says it all.
  [[nodiscard]] bool hands_group_over(std::size_t place) const {
    const Reign& reign = reigns_[place];
    if (reign.group.empty()) return false;
    for (std::size_t i = place + 1; i < reigns_.size(); ++i) {
      if (reigns_[i].group != reign.group) continue;
      return reigns_[i].began >= *reign.ended && reigns_[i].began - *reign.ended < milliseconds(20);
    }
    return false;
  }
  void tell_end(std::size_t place) {
    const Reign& reign = reigns_[place];
    std::string text = fmt::format("{} is no longer {}{}", display_name(reign.node), reign.role,
                                   group_and_term(reign));
    const Reign* successor = nullptr;
    for (std::size_t i = place + 1; i < reigns_.size() && reigns_[i].began <= *reign.ended; ++i) {
      if (reigns_[i].group != reign.group) continue;
      if (reigns_[i].node != reign.node && successor == nullptr) successor = &reigns_[i];
    }
    if (successor != nullptr && successor->began < *reign.ended)
      text += fmt::format("; {} took over {} earlier", display_name(successor->node),
                          rounded(*reign.ended - successor->began));
    happenings_.push_back({*reign.ended, Weight::detail, std::move(text)});
  }
  // The one that had begun before `at` and had not ended.
  [[nodiscard]] const Reign* reign_before(NodeId node, Instant at) const {
    for (const Reign& reign : reigns_) {
      if (reign.began >= at) return nullptr;
      if (reign.node == node && (!reign.ended || *reign.ended >= at)) return &reign;
    }
    return nullptr;
  }

  // The groups that the node of `first` also led until `at`.
  [[nodiscard]] std::string other_groups(const Reign& first, Instant at) const {
    constexpr std::size_t most_named = 3;
    std::string names;
    std::size_t count = 0;
    for (const Reign& reign : reigns_) {
      if (reign.began >= at) break;
      if (reign.node != first.node || reign.group == first.group) continue;
      if (reign.ended && *reign.ended < at) continue;
      if (++count <= most_named) names += (count == 1 ? "" : ", ") + text::one_line(reign.group);
    }
    if (count == 0) return {};
    return count > most_named ? fmt::format(", and of {} more", count) : ", and of " + names;
  }

  std::vector<Reign> reigns_;
  std::map<std::string_view, RepeatedRequest> load_;
  std::vector<const TracedFault*> faults_;
  std::vector<Happening> happenings_;
  bool is_of_programs_ = false;
  bool has_violation_ = false;
};

// Details go first, then news from the middle; what must be told stays.
std::vector<std::string> within(std::vector<Happening> happenings, std::size_t limit) {
  std::size_t dropped_details = 0;
  if (happenings.size() > limit) {
    dropped_details =
        std::erase_if(happenings, [](const Happening& h) { return h.weight == Weight::detail; });
  }
  // Of many broken rules the first ones must be told, the others are news like any other.
  std::size_t kept = 0;
  for (Happening& happening : happenings) {
    if (happening.weight == Weight::always && ++kept > limit / 4) happening.weight = Weight::news;
  }
  // What is left out takes a line, and one more wherever something kept stands in the middle of it.
  const std::size_t notes = 1 + std::min(kept, limit / 4) + (dropped_details > 0 ? 1 : 0);
  const std::size_t room = limit - notes;
  std::size_t excess = happenings.size() > limit ? happenings.size() - room : 0;
  const std::size_t head = room * 3 / 5;
  std::vector<std::string> told;
  std::size_t left_out = 0;
  const auto say_left_out = [&] {
    if (left_out > 0) told.push_back(fmt::format("            … {} events omitted …", left_out));
    left_out = 0;
  };
  for (std::size_t i = 0; i < happenings.size(); ++i) {
    if (i >= head && excess > 0 && happenings[i].weight != Weight::always) {
      --excess;
      ++left_out;
      continue;
    }
    say_left_out();
    told.push_back(clock(happenings[i].at) + "   " + happenings[i].text);
  }
  say_left_out();
  if (dropped_details > 0)
    told.push_back(fmt::format("            … and {} minor events …", dropped_details));
  return told;
}

Instant end_of(const std::vector<TraceLine>& lines, const std::vector<HistoryOperation>& history) {
  Instant end;
  if (!lines.empty()) end = std::visit([](const auto& item) { return item.at; }, lines.back());
  for (const HistoryOperation& operation : history) {
    end = std::max(end, operation.invoked);
    if (operation.outcome != HistoryOperation::Outcome::unknown)
      end = std::max(end, operation.returned);
  }
  return end;
}

}  // namespace

std::vector<std::string> tell_story(const std::vector<TraceLine>& lines,
                                    const std::vector<HistoryOperation>& history,
                                    std::string_view protocol, std::size_t limit) {
  const std::vector<std::string> clients = tell_clients(lines, history, end_of(lines, history));
  const std::size_t room = std::max<std::size_t>(limit, 20) - clients.size();
  std::vector<std::string> story = within(Teller(lines).take(), room);
  if (story.empty() && protocol == "programs") story.emplace_back("no fault occurred");
  if (story.empty())
    story.push_back(fmt::format(
        "no events to show for {}: no leader was elected and no fault occurred", protocol));
  story.insert(story.end(), clients.begin(), clients.end());
  return story;
}

}  // namespace lockstep::sim
