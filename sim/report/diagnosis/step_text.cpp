#include "sim/report/diagnosis/step_text.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <cstddef>
#include <map>
#include <string_view>
#include <utility>

#include "core/text/to_text.hpp"
#include "sim/report/diagnosis/quorums.hpp"
#include "sim/report/diagnosis/state_changes.hpp"
#include "sim/report/diagnosis/trace_text.hpp"
#include "sim/report/diagnosis/value_tree.hpp"

namespace lockstep::sim::diagnosis {
namespace {

// The event and the result share this width. The event may take two thirds of it.
constexpr std::size_t step_width = 150, reply_width = 50;
constexpr std::size_t widest_step = 180;  // if the least that each part needs adds up to more

std::string time_text(const LinkedStep& step) {
  return fmt::format("{:.3f} s", step.traced.at.since_start().seconds());
}

// The number of an operation, such as "#3", and its request.
std::pair<std::string, ValueTree> request_parts(const Exchange& one) {
  const TracedStep& step = one.requested->traced;
  const std::string text =
      with_operation_number(step.text, is_client(step.node)).value_or(step.text);
  const std::string_view label = text_after(text, " ");
  return {with_short_request_ids(label.substr(0, label.find(' '))),
          read_value(without_identity(one.request))};
}

// A client adds its identity to a request, and may add a session or wrap the request in another.
ValueTree as_received(const LinkedStep& step, const ValueTree& request) {
  ValueTree received = read_value(text_after(text_after(step.traced.text, "#"), " "));
  if (received.head != request.head) return request;
  std::erase_if(received.items,
                [&](const ValueTree& item) { return request.find(item.key) == nullptr; });
  return received;
}

std::string event_text(const std::vector<const LinkedStep*>& steps, const RunContext& context,
                       std::size_t width) {
  const LinkedStep &first = *steps.front(), &last = *steps.back();
  const StepContext& own = context.of(last);
  std::string before = last.traced.second_copy ? "(second copy) " : "", after;
  ValueTree value;
  if (own.operation != nullptr) {
    const auto [label, request] = request_parts(*own.operation);
    value = request;
    if (own.operation->requested == &first) {
      before += "requested " + label + " ";
      if (&first != &last) {
        after = " at " + display_name(last.traced.node) + (before.starts_with('(') ? "'" : "");
        before = "requested " + label + " ";
        value = as_received(last, request);
      }
    } else {
      before += fmt::format("received {} {} ", display_name(own.operation->requested->traced.node),
                            label);
      value = read_value(text_after(text_after(last.traced.text, "#"), " "));
    }
  } else if (last.traced.from != nobody) {
    std::vector<NodeId> senders;
    senders.reserve(steps.size());
    for (const LinkedStep* step : steps) senders.push_back(step->traced.from);
    std::ranges::sort(senders);
    before += "received " + names_text(senders) + " ";
    value = message_of(last);
  } else if (last.traced.event == "timer_fired") {
    value.head = last.traced.text.substr(0, last.traced.text.rfind(" #"));
    value.head = fitted(value.head, width);
  } else {
    const TracedStep& step = last.traced;
    const auto text = with_operation_number(step.text, is_client(step.node)).value_or(step.text);
    value = read_state(text.empty() ? step.event : text);
  }
  after += delivery_text(last, own);
  constexpr std::size_t least_width = 50;
  const std::size_t taken = before.size() + after.size();
  return before + value.text(std::max(width, taken + least_width) - taken) + after;
}

// The step before the first one, unless a step between them has changed the state.
const LinkedStep* step_before(const std::vector<const LinkedStep*>& steps) {
  const LinkedStep* before = steps.back()->previous;
  for (const LinkedStep* step = before; step != nullptr && step->line >= steps.front()->line;
       step = step->previous) {
    if (std::ranges::count(steps, step) > 0) {
      before = step->previous;
    } else if (leaves_a_mark(*step)) {
      break;
    }
  }
  return before;
}

std::string reply_text(const Exchange& one, const LinkedStep& shown, const RunContext& context) {
  if (one.answered == nullptr) return context.expects_replies() ? "gets no reply" : "";
  const std::string when = time_text(*one.answered);
  return "returns " + read_value(one.reply).text(reply_width) +
         (when == time_text(shown) ? "" : " at " + when);
}

std::string first_and_count(std::string_view verb, const std::vector<std::string_view>& values) {
  if (values.empty()) return {};
  const std::string first = fmt::format("{} {}", verb, read_value(values[0]).text(reply_width));
  return values.size() == 1 ? first : fmt::format("{} and {} more", first, values.size() - 1);
}

// What others see of a step. The text of a mark has the notices and the reply of its step.
std::vector<std::string> outputs_of(const std::vector<const LinkedStep*>& steps,
                                    const RunContext& context, std::string_view mark) {
  const LinkedStep& last = *steps.back();
  const StepContext& own = context.of(last);
  const bool begins = own.operation != nullptr && own.operation->requested == steps.front();
  std::vector<std::string> outputs;
  if (begins) outputs.push_back(reply_text(*own.operation, last, context));
  std::vector<std::string_view> notices, answers;
  for (const std::string& effect : last.traced.effects) {
    const std::string_view rest = text_after(effect, " ");
    if (effect.starts_with("notify ") && mark.find(with_signatures_last(rest)) == mark.npos) {
      notices.push_back(rest);
    } else if (effect.starts_with("answer ") && !begins && !is_client(last.traced.node)) {
      answers.push_back(text_after(rest, " "));
    }
  }
  outputs.push_back(first_and_count("answers", answers));
  outputs.push_back(first_and_count("emits", notices));
  std::erase(outputs, "");
  std::map<std::vector<NodeId>, std::vector<std::string_view>> lost;
  for (const auto& [type, receivers] : own.lost) lost[receivers].push_back(type);
  for (const auto& [receivers, types] : lost) {
    outputs.push_back(fmt::format("{} to {} {} lost", fmt::join(types, " and "),
                                  names_text(receivers), types.size() == 1 ? "is" : "are"));
  }
  return outputs;
}

// For a step that shows nothing else.
std::string other_effects(const LinkedStep& step, std::size_t width) {
  std::vector<std::string> parts;
  for (const std::string& effect : step.traced.effects) {
    const std::string_view rest = text_after(effect, " ");
    std::string part;
    if (effect.starts_with("send ")) {
      part = "sends " + read_value(text_after(rest, " ")).text(width);
    } else if (effect.starts_with("persist ")) {
      part = "writes " + read_value(rest).text(width);
    }
    if (!part.empty() && std::ranges::count(parts, part) == 0) parts.push_back(part);
  }
  if (!parts.empty()) return parts.front() + (parts.size() > 1 ? "; …" : "");
  if (step.traced.message == 0 || !step.traced.sent.empty() || leaves_a_mark(step)) return {};
  return "no visible change";
}

}  // namespace

std::string steps_text(const std::vector<const LinkedStep*>& steps, const RunContext& context,
                       const ExplainedViolation& found, bool is_collected) {
  const LinkedStep& last = *steps.back();
  const auto mark = std::ranges::find(found.marks, &last, &MarkedStep::step);
  std::vector<std::string> results =
      outputs_of(steps, context, mark == found.marks.end() ? std::string_view() : mark->text);
  const LinkedStep* before = step_before(steps);
  auto changes = state_changes((before != nullptr ? *before : last).state(), last.state());
  std::stable_partition(changes.begin(), changes.end(), [&](const StateChange& one) {
    constexpr std::size_t tiny = 16;
    return !context.is_routine(one.field) || (one.parts.empty() && one.text.size() <= tiny);
  });
  std::size_t taken = 0;
  for (const std::string& result : results) taken += result.size() + 2;
  const std::size_t wanted = taken + columns_of(changes_text(changes, step_width));
  const std::string event =
      event_text(steps, context, step_width - std::min(wanted, step_width / 3));
  const std::size_t room = step_width - std::min(step_width, columns_of(event) + taken);
  if (!changes.empty()) {
    results.insert(results.begin(), changes_text(changes, std::max(room, step_width / 4)));
  } else if (results.empty() && !is_collected && !is_client(last.traced.node)) {
    results.push_back(other_effects(last, std::max(room, step_width / 3) - 6));
  }
  std::erase(results, "");
  if (results.empty()) return event;
  return fitted(fmt::format("{} | {}", event, fmt::join(results, "; ")), widest_step);
}

std::string delivery_text(const LinkedStep& step, const StepContext& context) {
  if (!context.is_late) return context.is_duplicate ? " (duplicate)" : "";
  return fmt::format(" ({}sent at {})", context.is_duplicate ? "duplicate, " : "",
                     time_text(*step.trigger));
}

std::string crash_text(const NodeCrash& crash) {
  std::string text = "crashed";
  if (!crash.unconfirmed.empty())
    text += " while writing " + read_value(crash.unconfirmed.back()).text(reply_width);
  if (crash.last == nullptr || crash.restarted == nullptr) return text;
  const auto changes = state_changes(crash.last->traced.state, crash.restarted->traced.state);
  if (changes.empty()) return text;
  text += "; the restart did not restore ";
  return text + changes_text(changes, step_width - std::min(text.size(), step_width / 2));
}

std::string names_text(const std::vector<NodeId>& nodes) {
  constexpr std::size_t most_names = 9;
  std::string text;
  for (std::size_t i = 0; i < nodes.size() && i < most_names; ++i)
    text.append(i == 0 ? "" : " ").append(display_name(nodes[i]));
  if (nodes.size() <= most_names) return text;
  return fmt::format("{} and {} more", text, nodes.size() - most_names);
}

}  // namespace lockstep::sim::diagnosis
