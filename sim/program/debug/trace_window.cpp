#include "sim/program/debug/trace_window.hpp"

#include <algorithm>
#include <map>
#include <utility>
#include <variant>

#include "core/text/to_text.hpp"
#include "sim/report/data.hpp"
#include "sim/report/report.hpp"
#include "sim/world/trace/facts.hpp"
#include "sim/world/trace/operations_json.hpp"

namespace lockstep::sim::debugger {
namespace {

constexpr std::size_t kept_lines = 50'000;  // at least; a violation's causes are sought among them
constexpr std::size_t shown_steps = 1000;

// The operations that were open during the shown steps.
std::vector<HistoryOperation> recent_operations(const std::vector<TraceLine>& lines,
                                                const Outcome& outcome) {
  Instant begin;
  for (const TraceLine& line : lines) {
    const auto* step = std::get_if<TracedStep>(&line);
    if (step != nullptr && step->number + shown_steps <= outcome.steps) begin = step->at;
  }
  std::vector<HistoryOperation> recent;
  for (const HistoryOperation& one : outcome.history) {
    if (one.returned_order == 0 || one.returned >= begin) recent.push_back(one);
  }
  return recent;
}

}  // namespace

TraceWindow::TraceWindow() { lines_.reserve(2 * kept_lines); }

void TraceWindow::add(TraceLine&& line) {
  lines_.push_back(std::move(line));
  if (lines_.size() >= thinned_ + 2 * kept_lines) thin_out();
}

void TraceWindow::thin_out() {
  const std::size_t end = lines_.size() - kept_lines;
  std::vector<bool> keep(lines_.size(), true);
  std::map<std::pair<NodeId, bool>, std::pair<std::size_t, bool>> latest;  // line, changed its role
  for (std::size_t i = 0; i < end; ++i) {
    if (std::holds_alternative<TracedDrop>(lines_[i])) keep[i] = false;
    auto* step = std::get_if<TracedStep>(&lines_[i]);
    if (step == nullptr) continue;
    const auto [entry, is_first] = latest.try_emplace({step->node, step->second_copy}, i, true);
    if (is_first) continue;
    const auto [line, changed] = entry->second;
    const auto& previous = std::get<TracedStep>(lines_[line]);
    keep[line] = changed;
    entry->second = {
        i, previous.role != step->role || previous.term != step->term || changes_groups(*step)};
    if (!changed) inherit_facts(previous, *step);
  }
  std::vector<TraceLine> kept;
  for (std::size_t i = 0; i < lines_.size(); ++i) {
    if (keep[i]) kept.push_back(std::move(lines_[i]));
  }
  lines_ = std::move(kept);
  thinned_ = lines_.size() - kept_lines;
}

Json TraceWindow::nodes(std::uint32_t count) const {
  std::vector<std::pair<const TracedStep*, const TracedStep*>> steps(count);  // previous, latest
  std::vector<const char*> conditions(count, "down");
  std::uint64_t last = 0;
  for (const TraceLine& line : lines_) {
    if (const auto* step = std::get_if<TracedStep>(&line)) {
      last = step->number;
      if (is_client(step->node) || step->second_copy) continue;
      const std::uint32_t n = step->node.value() - 1;
      steps[n] = {steps[n].second, step};
      conditions[n] = "up";
    } else if (const auto* fault = std::get_if<TracedFault>(&line);
               fault && fault->kind == "crash") {
      for (const NodeId node : fault->nodes) conditions[node.value() - 1] = "down";
    }
  }
  Json nodes = Json::array();
  for (std::uint32_t n = 0; n < count; ++n) {
    Json node{{"name", display_name(NodeId(n + 1))},
              {"condition", conditions[n]},
              {"actions", Json::array()}};
    if (const auto [previous, latest] = steps[n]; latest != nullptr) {
      node["role"] = latest->role;
      node["term"] = latest->term;
      node["commit"] = latest->commit;
      node["state"] = latest->state;
      node["stepped"] = latest->number == last;
      if (previous != nullptr && latest->number == last) node["before"] = previous->state;
    }
    nodes.push_back(std::move(node));
  }
  return nodes;
}

std::string TraceWindow::diagram(const Scenario& scenario, const Outcome& outcome) const {
  const std::vector<HistoryOperation> history = recent_operations(lines_, outcome);
  ReportInput input;
  input.summary = {{"expected_violation", scenario.expect.violates},
                   {"violations", nlohmann::json::array()}};
  for (const Violation& one : outcome.violations) {
    input.summary["violations"].push_back({{"rule", one.rule},
                                           {"text", one.text},
                                           {"node", display_name(one.node)},
                                           {"t_ns", one.at.ns()},
                                           {"operations", operations_json(one.operations)}});
  }
  if (const auto& regions = scenario.network.regions) {
    for (const std::size_t place : regions->placement)
      input.manifest["regions"]["nodes"].push_back(regions->names[place]);
  }
  input.lines = &lines_;
  input.steps_total = outcome.steps;
  input.history = &history;
  input.nodes = scenario.nodes;
  input.clients = scenario.workload.clients;
  input.duration = outcome.ended.since_start();
  input.latest_steps = shown_steps;
  return page_data(input);
}

}  // namespace lockstep::sim::debugger
