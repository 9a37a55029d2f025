#include "sim/report/data_programs.hpp"

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <cstdlib>
#include <iterator>
#include <limits>
#include <map>
#include <numeric>
#include <optional>
#include <string_view>
#include <tuple>
#include <variant>

namespace lockstep::sim {
namespace {

constexpr std::size_t most_program_steps = 2'500;

// An event of the page. A connection or a sync is one item from its beginning to its end.
struct TimelineItem {
  const ProgramEvent* first = nullptr;
  std::optional<Instant> until = {};
  std::string_view ending = {};  // empty if it ended in order
  bool connected = false;
};

// A power failure ends the connections and syncs of its nodes without an event.
void end_at_faults(std::vector<TimelineItem>& items, const std::vector<TraceLine>& lines) {
  for (const TraceLine& line : lines) {
    const auto* fault = std::get_if<TracedFault>(&line);
    if (fault == nullptr || (fault->kind != "crash" && fault->kind != "kill")) continue;
    for (TimelineItem& item : items) {
      const ProgramEvent& first = *item.first;
      const bool ends = first.kind == ProgramEvent::Kind::sync_began ||
                        (first.kind == ProgramEvent::Kind::connecting && fault->kind == "crash");
      if (!ends || first.at > fault->at || (item.until && *item.until <= fault->at) ||
          std::ranges::count(fault->nodes, first.node) == 0)
        continue;
      item.until = fault->at;
      item.ending = fault->kind == "crash" ? "ended by the power failure" : "ended by the kill";
    }
  }
}

std::vector<TimelineItem> paired(const std::vector<ProgramEvent>& events) {
  using Kind = ProgramEvent::Kind;
  std::vector<TimelineItem> items;
  std::map<std::tuple<NodeId, bool, std::uint64_t>, std::size_t> open;
  for (const ProgramEvent& event : events) {
    const bool of_sync = event.kind == Kind::sync_began || event.kind == Kind::sync_ended;
    const std::tuple key(event.node, of_sync, event.id);
    if (event.kind == Kind::connecting || event.kind == Kind::sync_began) open[key] = items.size();
    if (event.kind != Kind::connected && event.kind != Kind::closed && event.kind != Kind::broken &&
        event.kind != Kind::sync_ended) {
      items.push_back({&event});
      continue;
    }
    const auto found = open.find(key);
    if (found == open.end()) continue;
    TimelineItem& item = items[found->second];
    if (event.kind == Kind::connected) {
      item.connected = true;
      continue;
    }
    item.until = event.at;
    if (event.kind != Kind::closed) item.ending = event.text;
    open.erase(found);
  }
  return items;
}

// Keeps what fits: first the rare events, and then those that are closest to `focus`.
void keep_closest(std::vector<TimelineItem>& items, const std::vector<Instant>& focus,
                  std::size_t most_items, std::size_t most_bytes) {
  using Kind = ProgramEvent::Kind;
  std::vector<std::int64_t> distances;
  for (const TimelineItem& item : items) {
    const ProgramEvent& first = *item.first;
    const bool is_rare = first.kind == Kind::lost || first.kind == Kind::started ||
                         first.kind == Kind::exited || first.kind == Kind::stack;
    std::int64_t distance = is_rare ? -1 : std::numeric_limits<std::int64_t>::max();
    for (const Instant at : focus) {
      const Instant closest = std::clamp(at, first.at, item.until.value_or(first.at));
      distance = std::min(distance, std::abs((at - closest).ns()));
    }
    distances.push_back(distance);
  }
  std::vector<std::size_t> order(items.size());
  std::iota(order.begin(), order.end(), std::size_t{0});
  std::ranges::stable_sort(order, {}, [&](std::size_t i) { return distances[i]; });
  std::size_t kept = 0;
  std::size_t bytes = 0;
  for (const std::size_t i : order) {
    bytes += items[i].first->text.size();
    if (++kept > most_items || bytes > most_bytes) items[i].first = nullptr;
  }
  std::erase_if(items, [](const TimelineItem& item) { return item.first == nullptr; });
}

}  // namespace

ProgramTimeline::ProgramTimeline(const ReportInput& input,
                                 std::vector<diagnosis::ExplainedViolation>& explained)
    : input_(input), events_(read_program_events(*input.lines)) {
  if (events_.empty()) return;
  for (diagnosis::ExplainedViolation& one : explained) {
    one.marks.clear();
    one.chain.clear();
    one.note = "The check does not blame a single step.";
    moments_.push_back(
        diagnosis::moments_before(one.violation, *input.lines, events_, *input.history));
    for (const diagnosis::Moment& moment : moments_.back()) focus_.push_back(moment.at);
    focus_.push_back(one.violation.at);
  }
  for (const TraceLine& line : *input.lines) {
    const auto* fault = std::get_if<TracedFault>(&line);
    if (fault != nullptr && explained.empty()) focus_.push_back(fault->at);
  }
}

void ProgramTimeline::restrict(SelectionLimits& limits) const {
  if (events_.empty()) return;
  limits.max_steps = std::min(limits.max_steps, most_program_steps);
  limits.focus = focus_;
}

void ProgramTimeline::join(std::vector<Span>& spans, const std::vector<bool>& selected) const {
  if (events_.empty()) return;
  spans.clear();
  bool continues = false;
  for (std::size_t line = 0; line < selected.size(); ++line) {
    const auto* step = std::get_if<TracedStep>(&(*input_.lines)[line]);
    if (step == nullptr) continue;
    if (selected[line] && !continues) spans.push_back({step->at, step->at});
    if (selected[line]) spans.back().to = step->at;
    continues = selected[line];
  }
}

// Items: [kind, row, time, duration or -1, peer's row, text, ending, connected]. The duration of a
// lost write is its age. Moments: [explanation, row, time, text, inferred].
void ProgramTimeline::write(Members& page, StringTable& strings, const Rows& rows) const {
  if (events_.empty()) return;
  std::vector<TimelineItem> items = paired(events_);
  end_at_faults(items, *input_.lines);
  const std::int64_t total = std::ssize(items);
  keep_closest(items, focus_, 2 * input_.max_operations, input_.max_text / 16);
  std::vector<Column> written;
  written.reserve(items.size());
  for (const TimelineItem& item : items) {
    const ProgramEvent& first = *item.first;
    std::int64_t took = item.until ? (*item.until - first.at).ns() : absent;
    if (first.since != Instant()) took = (first.at - first.since).ns();
    written.push_back({static_cast<std::int64_t>(first.kind), rows.row(first.node), first.at.ns(),
                       took, rows.row(first.peer), strings.at(first.text), strings.at(item.ending),
                       item.connected ? 1 : 0});
  }
  std::vector<Column> moments;
  for (std::size_t owner = 0; owner < moments_.size(); ++owner) {
    for (const diagnosis::Moment& moment : moments_[owner]) {
      moments.push_back({static_cast<std::int64_t>(owner), rows.row(moment.node), moment.at.ns(),
                         strings.at(moment.text), moment.inferred ? 1 : 0});
    }
  }
  Members members(page.raw("programs"));
  members.number("total", total);
  members.columns("items", written);
  members.columns("moments", moments);
  members.close();
}

}  // namespace lockstep::sim
