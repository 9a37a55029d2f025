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
#include "sim/report/diagnosis/trace_text.hpp"
#include "sim/scenario/claims/claims.hpp"

namespace lockstep::sim::diagnosis {
namespace {

constexpr std::size_t most_lost_messages = 6, most_notices = 6, most_states = 7, state_width = 110;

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
                                                 const ExplainedViolation& found) {
  std::map<NodeId, const TracedStep*> steps;
  for (const TraceLine& line : trace.lines) {
    if (const auto* step = std::get_if<TracedStep>(&line)) {
      if (step->number > found.last_step) break;
      if (!is_client(step->node) && !step->second_copy && step->event != "adversary")
        steps[step->node] = step;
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

// The fields that the violation mentions come first, and are shown even if all nodes agree.
std::string telling_fields(std::string_view state, const std::map<NodeId, const TracedStep*>& steps,
                           const std::string& message) {
  std::string mentioned, differing;
  for (const TextField& field : split_fields(state)) {
    const bool differs = std::any_of(steps.begin(), steps.end(), [&](const auto& other) {
      return field_value(other.second->state, field.name) != field.value;
    });
    const bool is_mentioned = field.name.size() > 2 && message.find(field.name) != message.npos;
    if (!differs && !is_mentioned) continue;
    (is_mentioned ? mentioned : differing) +=
        fmt::format("{}{}{} ", field.name, field.name.empty() ? "" : "=", field.value);
  }
  return mentioned.empty() && differing.empty() ? std::string(state) : mentioned + differing + "…";
}

}  // namespace

std::string lost_messages_text(const TraceIndex& trace, const ExplainedViolation& found) {
  if (found.detected != nullptr || !trace.complete || is_of_claim(found.violation.rule)) return {};
  const std::vector<SentMessage> lost = lost_for_good(trace, found);
  if (lost.empty()) return {};
  std::string result = "messages that were lost and not sent again:\n";
  for (std::size_t i = 0; i < lost.size() && i < most_lost_messages; ++i) {
    const auto [step, send] = lost[i];
    result += fmt::format("{:>8.3f} s    {} to {}: {}\n", step->at.since_start().seconds(),
                          display_name(step->node), display_name(send->to),
                          fitted(lost[i].text(), state_width));
  }
  if (lost.size() <= most_lost_messages) return result;
  return result + fmt::format("              and {} more\n", lost.size() - most_lost_messages);
}

std::string states_text(const TraceIndex& trace, const ExplainedViolation& found) {
  const Violation& violation = found.violation;
  if (!violation.notices || !violation.notices->empty() || !trace.complete) return {};
  const auto steps = latest_steps(trace, found);
  const auto has_state = [](const auto& entry) { return !entry.second->state.empty(); };
  if (std::none_of(steps.begin(), steps.end(), has_state)) return {};
  const bool is_long = std::any_of(steps.begin(), steps.end(), [](const auto& entry) {
    return entry.second->state.size() > state_width;
  });
  const std::string message = violation.rule + " " + violation.text;
  std::string result = "state of the running nodes at the check:\n";
  std::size_t shown = 0;
  for (const auto& [node, step] : steps) {
    if (shown++ == most_states)
      return result + fmt::format("  and {} more nodes\n", steps.size() - most_states);
    const std::string state = is_long ? telling_fields(step->state, steps, message) : step->state;
    result += fmt::format("  {} {}\n", display_name(node), fitted(state, state_width));
  }
  return result;
}

std::string notices_text(const TraceIndex& trace, const ExplainedViolation& found) {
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
  const std::size_t first = notices.size() - std::min(notices.size(), most_notices);
  std::string result = first == 0 ? "notices before the check:\n"
                                  : fmt::format("the last {} of {} notices before the check:\n",
                                                most_notices, notices.size());
  for (std::size_t i = first; i < notices.size(); ++i) {
    const auto [step, text] = notices[i];
    result += fmt::format("{:>8.3f} s    {} {}\n", step->at.since_start().seconds(),
                          display_name(step->node), fitted(text, state_width));
  }
  return result;
}

}  // namespace lockstep::sim::diagnosis
