#include "sim/report/diagnosis/step_context.hpp"

#include <algorithm>
#include <set>
#include <string_view>
#include <tuple>
#include <variant>

#include "sim/report/diagnosis/trace_text.hpp"

namespace lockstep::sim::diagnosis {
namespace {

bool is_delivery(const LinkedStep& step) {
  return step.traced.message != 0 && step.trigger != nullptr;
}

Duration delay_of(const LinkedStep& step) { return step.traced.at - step.trigger->traced.at; }

Duration usual_delay(const std::vector<const LinkedStep*>& steps) {
  std::vector<Duration> delays;
  for (const LinkedStep* step : steps) {
    if (is_delivery(*step) && step->trigger->traced.node != step->traced.node)
      delays.push_back(delay_of(*step));
  }
  std::ranges::sort(delays);
  return delays.empty() ? Duration() : delays[delays.size() / 3];
}

// The operation of which a client's request is an attempt; null if that is not clear.
const Exchange* operation_of(const Exchange& attempt, const std::vector<const Exchange*>& all) {
  constexpr std::size_t most_open = 64;
  const LinkedStep& sender = *attempt.requested->trigger;
  std::vector<const Exchange*> open;
  for (std::size_t i = all.size() - std::min(all.size(), most_open); i < all.size(); ++i) {
    const Exchange& one = *all[i];
    if (one.requested == &sender) return &one;
    if (one.requested->line < sender.line &&
        (one.answered == nullptr || one.answered->line > sender.line))
      open.push_back(&one);
  }
  return open.size() == 1 ? open.front() : nullptr;
}

}  // namespace

RunContext::RunContext(const TraceIndex& trace, std::uint64_t last_step) {
  std::vector<const LinkedStep*> steps;
  for (const LinkedStep& step : trace.steps) {
    if (step.traced.number <= last_step) steps.push_back(&step);
  }
  add_operations(trace, last_step);
  expects_replies_ = trace.complete && std::ranges::any_of(operations_, [](const Exchange* one) {
                       return one->answered != nullptr || is_client(one->requested->traced.node);
                     });
  add_messages(trace, steps);
  count_changes(steps);
}

bool RunContext::is_routine(std::string_view field) const {
  constexpr std::size_t least_changes = 15;
  const auto count = changes_.find(field);
  return count != changes_.end() && count->second >= std::max(least_changes, changing_steps_ / 4);
}

void RunContext::count_changes(const std::vector<const LinkedStep*>& steps) {
  constexpr std::size_t sample = 1000;
  for (const LinkedStep* step : steps) {
    if (step->previous == nullptr || step->previous->traced.state == step->traced.state) continue;
    for (const FieldChange& one : changed_fields(step->previous->traced.state, step->traced.state))
      ++changes_[one.name];
    if (++changing_steps_ == sample) break;
  }
}

const StepContext& RunContext::of(const LinkedStep& step) const {
  const auto found = contexts_.find(&step);
  return found == contexts_.end() ? plain_ : found->second;
}

void RunContext::add_operations(const TraceIndex& trace, std::uint64_t last_step) {
  std::map<NodeId, std::vector<const Exchange*>> by_client;
  for (const Exchange& one : trace.exchanges) {
    const LinkedStep& step = *one.requested;
    if (step.traced.number > last_step) break;
    if (one.is_operation()) {
      operations_.push_back(&one);
      contexts_[&step].operation = &one;
      if (is_client(step.traced.node)) by_client[step.traced.node].push_back(&one);
    } else if (step.trigger != nullptr) {
      contexts_[&step].operation = operation_of(one, by_client[step.trigger->traced.node]);
    }
  }
}

void RunContext::add_messages(const TraceIndex& trace,
                              const std::vector<const LinkedStep*>& steps) {
  std::set<std::uint64_t> dropped, lies;
  for (const TraceLine& line : trace.lines) {
    if (const auto* drop = std::get_if<TracedDrop>(&line)) dropped.insert(drop->message);
  }
  const Duration late = usual_delay(steps) * 5 + milliseconds(1);
  std::set<std::tuple<const LinkedStep*, NodeId, bool, std::string_view>> deliveries;
  std::set<std::tuple<NodeId, std::string_view, std::string_view>> events;
  for (const LinkedStep* step : steps) {
    const TracedStep& traced = step->traced;
    if (is_delivery(*step)) {
      StepContext& context = contexts_[step];
      context.is_late = delay_of(*step) > late;
      context.is_duplicate =
          !deliveries.emplace(step->trigger, traced.node, traced.second_copy, traced.text).second;
      context.hears_lie = lies.contains(traced.message);
      // A signed message is the same from any sender, and a node usually keeps it.
      const std::string_view signed_part = text_after(traced.text, "signature=");
      const bool is_new = signed_part.empty()
                              ? events.emplace(traced.node, traced.text, traced.state).second
                              : events.emplace(traced.node, signed_part, traced.name).second;
      context.is_repeat = !is_new;
    }
    const bool was_waiting = traced.event == "persisted" && step->trigger != nullptr;
    for (const TracedSend& send : traced.sent) {
      if (!send.altered.empty()) lies.insert(send.id);
      if (send.lost.empty() && !dropped.contains(send.id)) continue;
      auto& receivers = contexts_[was_waiting ? step->trigger : step].lost[send.name];
      if (std::ranges::count(receivers, send.to) == 0) receivers.push_back(send.to);
    }
  }
}

}  // namespace lockstep::sim::diagnosis
