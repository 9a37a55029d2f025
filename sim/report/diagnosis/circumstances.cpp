#include "sim/report/diagnosis/circumstances.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <map>
#include <set>
#include <string_view>
#include <tuple>
#include <utility>
#include <variant>
#include <vector>

#include "core/text/to_text.hpp"
#include "sim/report/diagnosis/state_changes.hpp"
#include "sim/report/diagnosis/step_text.hpp"
#include "sim/report/diagnosis/value_tree.hpp"
#include "sim/scenario/claims/claims.hpp"
#include "sim/scenario/rule_table.hpp"

namespace lockstep::sim::diagnosis {
namespace {

constexpr std::size_t state_width = 150;

struct SentMessage {
  const TracedStep* step = nullptr;
  const TracedSend* send = nullptr;

  // With its fields, where the step's effects have them.
  [[nodiscard]] std::string_view text() const {
    const std::string start = fmt::format("send {} ", display_name(send->to));
    for (auto effect = step->effects.rbegin(); effect != step->effects.rend(); ++effect) {
      if (!effect->starts_with(start)) continue;
      const std::string_view message = std::string_view(*effect).substr(start.size());
      if (message.substr(0, message.find_first_of("{(")) == send->name) return message;
    }
    return send->name;
  }
};

std::vector<SentMessage> lost_for_good(const TraceIndex& trace, const ExplainedViolation& found) {
  std::set<std::uint64_t> dropped;
  for (const TraceLine& line : trace.lines) {
    const auto* drop = std::get_if<TracedDrop>(&line);
    if (drop != nullptr && drop->at <= found.violation.at) dropped.insert(drop->message);
  }
  const auto is_lost = [&](const TracedSend& send) {
    return !send.lost.empty() || dropped.contains(send.id);
  };
  std::map<std::tuple<NodeId, NodeId, std::string_view>, SentMessage> latest;
  for (const LinkedStep& step : trace.steps) {
    if (step.traced.number > found.last_step) break;
    for (const TracedSend& send : step.traced.sent) {
      SentMessage& kept = latest[{step.traced.node, send.to, send.name}];
      // Of a duplicated message, one copy is enough.
      if (kept.step != &step.traced || is_lost(*kept.send)) kept = {&step.traced, &send};
    }
  }
  std::vector<SentMessage> lost;
  for (const auto& entry : latest) {
    if (is_lost(*entry.second.send)) lost.push_back(entry.second);
  }
  std::stable_sort(lost.begin(), lost.end(), [](const SentMessage& a, const SentMessage& b) {
    return a.step->number < b.step->number;
  });
  return lost;
}

// The latest step of each node that is up.
std::map<NodeId, const TracedStep*> latest_steps(const TraceIndex& trace,
                                                 const ExplainedViolation& found,
                                                 std::uint64_t last_step) {
  std::map<NodeId, const TracedStep*> steps;
  for (const TraceLine& line : trace.lines) {
    if (const auto* step = std::get_if<TracedStep>(&line)) {
      if (step->number > last_step) break;
      if (!is_client(step->node) && !step->second_copy && step->event != "adversary")
        steps[step->node] = step;
      if (step->number == last_step && last_step != found.last_step) break;
    } else if (const auto* fault = std::get_if<TracedFault>(&line)) {
      if (fault->at > found.violation.at) break;
      if (fault->kind != "crash") continue;
      for (const NodeId node : fault->nodes) steps.erase(node);
    } else if (const auto* violation = std::get_if<TracedViolation>(&line)) {
      if (violation->rule == found.violation.rule) break;
    }
  }
  return steps;
}

struct SharedState {
  ValueTree state;
  std::vector<NodeId> nodes;
};

// The states of marked nodes come first, so that a short list has them.
std::vector<SharedState> distinct_states(const std::map<NodeId, const TracedStep*>& steps,
                                         const ExplainedViolation& found, std::size_t most) {
  std::vector<SharedState> states;
  for (const auto& [node, step] : steps) {
    ValueTree state = read_state(step->state);
    auto same = std::ranges::find(states, state, &SharedState::state);
    if (same == states.end()) same = states.insert(same, {std::move(state), {}});
    same->nodes.push_back(node);
  }
  if (states.size() <= most) return states;
  std::stable_partition(states.begin(), states.end(), [&](const SharedState& one) {
    return std::ranges::any_of(found.marks, [&](const MarkedStep& mark) {
      return std::ranges::count(one.nodes, mark.step->traced.node) > 0;
    });
  });
  return states;
}

}  // namespace

std::string lost_messages_text(const TraceIndex& trace, const ExplainedViolation& found,
                               std::size_t most) {
  if (found.detected != nullptr || !trace.complete || is_of_claim(found.violation.rule)) return {};
  if (!found.marks.empty() && has_timing(found.violation.rule, RuleTiming::history)) return {};
  const std::vector<SentMessage> lost = lost_for_good(trace, found);
  if (lost.empty()) return {};
  std::string result = "messages that were lost and not sent again:\n";
  for (std::size_t i = 0; i < lost.size() && i < most; ++i) {
    const auto [step, send] = lost[i];
    result += fmt::format("{:>8.3f} s    {} to {}: {}\n", step->at.since_start().seconds(),
                          display_name(step->node), display_name(send->to),
                          read_value(lost[i].text()).text(state_width));
  }
  if (lost.size() <= most) return result;
  return result + fmt::format("              and {} more\n", lost.size() - most);
}

std::string states_text(const TraceIndex& trace, const ExplainedViolation& found,
                        std::size_t most) {
  const Violation& violation = found.violation;
  if (!trace.complete) return {};
  const bool at_check = found.marks.empty() || violation.notices || found.is_about_liveness();
  const std::uint64_t last = at_check ? found.last_step : found.marks.back().step->traced.number;
  const auto steps = latest_steps(trace, found, last);
  const auto has_state = [](const auto& entry) { return !entry.second->state.empty(); };
  if (std::none_of(steps.begin(), steps.end(), has_state)) return {};
  const std::vector<SharedState> states = distinct_states(steps, found, most);
  const bool may_read_states = violation.notices && violation.notices->empty();
  if (!may_read_states && is_of_claim(violation.rule)) return {};
  if (states.size() == 1 && !may_read_states && !found.is_about_liveness()) return {};
  std::vector<const ValueTree*> all;
  all.reserve(states.size());
  for (const SharedState& one : states) all.push_back(&one.state);
  const bool is_long = states.size() > 1 && std::ranges::any_of(all, [](const ValueTree* one) {
                         return one->text().size() > state_width;
                       });
  // Such a check reads no state, and long states differ mostly in requests that are under way.
  if (is_long && has_timing(violation.rule, RuleTiming::history)) return {};
  const std::string message = violation.rule + " " + violation.text;
  std::string result = last == found.last_step
                           ? "state of the running nodes at the check:\n"
                           : fmt::format("state of the running nodes after step {}:\n", last);
  std::size_t left = steps.size();
  for (std::size_t i = 0; i < states.size(); ++i) {
    if (i + 1 == most && states.size() > most)
      return result + fmt::format("  and {} more nodes\n", left);
    const auto& [state, nodes] = states[i];
    result +=
        fmt::format("  {} {}\n", names_text(nodes),
                    (is_long ? differing_parts(state, all, message) : state).text(state_width));
    left -= nodes.size();
  }
  return result;
}

std::string notices_text(const TraceIndex& trace, const ExplainedViolation& found,
                         std::size_t most) {
  const Violation& violation = found.violation;
  if (!violation.notices || !violation.notices->empty() || !trace.complete) return {};
  constexpr std::string_view start = "notify ";
  std::vector<std::pair<const TracedStep*, std::string_view>> notices;
  for (const LinkedStep& step : trace.steps) {
    if (step.traced.number > found.last_step) break;
    for (const std::string_view effect : step.traced.effects) {
      if (effect.starts_with(start))
        notices.emplace_back(&step.traced, effect.substr(start.size()));
    }
  }
  if (notices.empty()) return {};
  const std::size_t first = notices.size() - std::min(notices.size(), most);
  std::string result = first == 0 ? "notices before the check:\n"
                                  : fmt::format("the last {} of {} notices before the check:\n",
                                                most, notices.size());
  for (std::size_t i = first; i < notices.size(); ++i) {
    const auto [step, text] = notices[i];
    result += fmt::format("{:>8.3f} s    {} {}\n", step->at.since_start().seconds(),
                          display_name(step->node), read_value(text).text(state_width));
  }
  return result;
}

}  // namespace lockstep::sim::diagnosis
