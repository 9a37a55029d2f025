#include "sim/program/run/causal_chain.hpp"

#include <algorithm>
#include <cstddef>
#include <set>
#include <tuple>
#include <utility>
#include <variant>

#include "sim/report/diagnosis/chain_text.hpp"
#include "sim/report/diagnosis/program_moments.hpp"
#include "sim/world/trace/story.hpp"

namespace lockstep::sim {
namespace {

constexpr std::size_t explanation_lines = 38, timeline_lines = 20;

diagnosis::ChainText chain_within(std::size_t most_lines, const Scenario& scenario,
                                  const Recording& recording, const Outcome& outcome) {
  if (outcome.violations.empty()) return {};
  const diagnosis::TraceIndex trace(recording.lines(), recording.steps_total());
  const auto explained =
      diagnosis::explain_violations(trace, outcome.violations, scenario.expect.violates);
  std::string moments =
      diagnosis::moments_text(explained.front().violation, recording.lines(), outcome.history);
  if (!moments.empty()) return {std::move(moments)};
  return diagnosis::chain_text(trace, explained.front(), most_lines);
}

// Leaves out what follows the violation, and the requests that the chain shows.
std::vector<TraceLine> lines_beside_chain(std::vector<TraceLine> lines, const std::string& rule) {
  const auto violation = std::ranges::find_if(lines, [&](const TraceLine& line) {
    const auto* found = std::get_if<TracedViolation>(&line);
    return found != nullptr && found->rule == rule;
  });
  if (violation != lines.end()) lines.erase(violation + 1, lines.end());
  std::set<std::tuple<NodeId, Instant, std::string>> requests;
  for (const TraceLine& line : lines) {
    const auto* step = std::get_if<TracedStep>(&line);
    if (step != nullptr && step->event == "requested" && step->message == 0)
      requests.emplace(step->node, step->at, step->name);
  }
  std::erase_if(lines, [&](const TraceLine& line) {
    const auto* order = std::get_if<TracedFault>(&line);
    if (order == nullptr || order->kind != "tell" || order->nodes.empty()) return false;
    const std::string type = order->text.substr(0, order->text.find(' '));
    return std::ranges::all_of(order->nodes, [&](NodeId node) {
      return requests.contains({node, order->at, type});
    });
  });
  return lines;
}

}  // namespace

std::string causal_chain(const Scenario& scenario, const Recording& recording,
                         const Outcome& outcome) {
  return chain_within(explanation_lines, scenario, recording, outcome).text;
}

ShortExplanation short_explanation(const Scenario& scenario, const Recording& recording,
                                   const Outcome& outcome) {
  const auto chain_below = [&](const std::vector<std::string>& timeline) {
    std::size_t taken = timeline.size();  // the text of a violation may have several lines
    for (const std::string& line : timeline)
      taken += static_cast<std::size_t>(std::ranges::count(line, '\n'));
    return chain_within(explanation_lines - std::min(taken, timeline_lines), scenario, recording,
                        outcome);
  };
  auto timeline = tell_story(lines_beside_chain(recording.lines(), scenario.expect.violates), {},
                             scenario.protocol, timeline_lines);
  const diagnosis::ChainText chain = chain_below(timeline);
  if (chain.has_all_operations) return {timeline, chain.text};
  timeline = tell_story(recording.lines(), {}, scenario.protocol, timeline_lines);
  return {timeline, chain_below(timeline).text};
}

}  // namespace lockstep::sim
