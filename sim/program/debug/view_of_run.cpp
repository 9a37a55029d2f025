// The view of a run in virtual time: the run with its edits, stopped after a step.
#include <algorithm>
#include <utility>
#include <variant>

#include "core/base/machine.hpp"
#include "core/text/to_text.hpp"
#include "sim/program/debug/trace_window.hpp"
#include "sim/program/debug/trigger_watch.hpp"
#include "sim/program/debug/view.hpp"
#include "sim/scenario/promised_models.hpp"
#include "sim/scenario/protocol_description.hpp"
#include "sim/world/edited_run.hpp"
#include "sim/world/step/run_state.hpp"
#include "sim/world/trace/stored_texts.hpp"

namespace lockstep::sim::debugger {
namespace {

constexpr std::size_t most_listed_messages = 1000;

Json message_entry(RunState& run, EditableWorld& world, const PendingMessage& message) {
  const TracedStep described = world.describe(message.slot);
  Json entry{{"kind", "message"},
             {"from", display_name(run.id(message.from))},
             {"to", display_name(run.id(message.to))},
             {"name", described.name},
             {"text", described.text},
             {"actions", Json::array()}};
  if (message.due) entry["due"] = (*message.due - run.now).ns();
  struct Choice {
    Edit::Kind kind;
    const char *label, *key;
  };
  for (const Choice& choice :
       {Choice{Edit::Kind::deliver, "Deliver", "deliver"},
        Choice{Edit::Kind::delay, "Delay", "delay"}, Choice{Edit::Kind::drop, "Drop", "drop"},
        Choice{Edit::Kind::duplicate, "Duplicate", "duplicate"}}) {
    if (std::string obstacle = edit_obstacle(run, world, message, choice.kind); !obstacle.empty()) {
      entry["note"] = std::move(obstacle);
      continue;
    }
    const Json edit{{choice.key, message.number},
                    {"message", message_label(run, message, described.name)}};
    entry["actions"].push_back(action(choice.label, edit, choice.kind == Edit::Kind::deliver));
  }
  return entry;
}

Json timer_entry(const std::string& node, const PendingTimer& timer, Instant clock) {
  const Json edit{{"fire", timer.name}, {"node", node}};
  return {{"kind", "timer"},
          {"to", node},
          {"name", timer.name},
          {"due", std::max(timer.deadline - clock, Duration(0)).ns()},
          {"actions", Json::array({action("Fire", edit, true)})}};
}

Json node_actions(const std::string& node, bool up, bool paused) {
  const auto fault = [&](const char* label, const char* key, bool advances = false) {
    return action(label, {{"fault", {{key, node}}}}, advances);
  };
  if (!up) return Json::array({fault("Restart", "restart", true)});
  return Json::array(
      {fault("Crash", "crash"), paused ? fault("Resume", "resume") : fault("Pause", "pause")});
}

bool ends_operation(const TraceLine& line) {
  const auto* step = std::get_if<TracedStep>(&line);
  return step != nullptr && is_client(step->node) &&
         std::any_of(step->effects.begin(), step->effects.end(), [](const std::string& effect) {
           return leading_name(effect) == Answer<Nothing>::name;
         });
}

class Breakpoint final : public RunObserver {
 public:
  Breakpoint(const Scenario& scenario, const Destination& destination) : destination_(destination) {
    if (destination.trigger) trigger_.emplace(*destination.trigger, scenario.nodes);
  }

  // The trace may lag behind the run, so lines can still arrive after the stop.
  void record(TraceLine&& line) {
    const bool is_violation = std::holds_alternative<TracedViolation>(line);
    if (is_violation && is_hit() && traced_violations_ == violations.size()) return;
    if (is_violation) ++traced_violations_;
    if (const auto* step = std::get_if<TracedStep>(&line)) step_ = step->number;
    const bool triggers = (trigger_ && trigger_->matches(line)) ||
                          (destination_.until_operation_ends && ends_operation(line));
    const bool watched = destination_.watch_after && step_ > *destination_.watch_after;
    if (watched && triggers && reason.empty()) {
      reason = "trigger";
      if (std::holds_alternative<TracedStep>(line)) triggering_step = step_;
    }
    if (watched && is_violation && step_ <= triggering_step.value_or(step_)) reason = "violation";
    trace.add(std::move(line));
  }

  // A fault or a deadline may be the reason. The run then stops after the next step, so that the
  // position alone determines the view.
  bool stops(RunState& run, EditableWorld& world) override {
    const bool stepped = std::exchange(steps_seen_, run.steps) != run.steps;
    if (run.steps < destination_.position && (reason.empty() || !stepped)) return false;
    violations = run.violations;
    state = {{"position", run.steps}, {"pending", Json::array()}};
    if (!run.stopped) add_choices(run, world);
    for (const auto& [from, to] : run.channels.links().cut_links())
      state["cuts"].push_back(Json::array({display_name(from), display_name(to)}));
    state["editable"] = !run.stopped;
    return true;
  }

  [[nodiscard]] bool is_hit() const { return !state.is_null(); }

  TraceWindow trace;
  Json state;
  Json node_states = Json::array();   // each node's condition and actions
  std::vector<Violation> violations;  // before the stop
  std::string reason;
  std::optional<std::uint64_t> triggering_step;

 private:
  void add_choices(RunState& run, EditableWorld& world) {
    const std::vector<PendingMessage> messages = pending_messages(run, world);
    const std::size_t listed = std::min(messages.size(), most_listed_messages);
    state["unlisted"] = messages.size() - listed;
    for (std::size_t i = 0; i < listed; ++i)
      state["pending"].push_back(message_entry(run, world, messages[i]));
    for (std::uint32_t n = 0; n < run.endpoints.nodes; ++n) {
      const std::string name = display_name(run.id(n));
      for (const PendingTimer& timer : world.timers(n))
        state["pending"].push_back(timer_entry(name, timer, world.clock(n)));
      const bool up = run.faults.world().is_up(n), paused = world.is_paused(n);
      const char* const running = paused ? "paused" : "up";
      node_states.push_back(
          {{"condition", up ? running : "down"}, {"actions", node_actions(name, up, paused)}});
    }
  }

  const Destination& destination_;
  std::optional<TriggerWatch> trigger_;
  std::uint64_t step_ = 0, steps_seen_ = 0;
  std::size_t traced_violations_ = 0;
};

}  // namespace

View view_of_run(Scenario scenario, FabricKind fabric, const Destination& destination) {
  Breakpoint breakpoint(scenario, destination);
  Edits edits = scenario.edits ? *scenario.edits : Edits();
  edits.observer = &breakpoint;
  scenario.edits = std::make_shared<const Edits>(std::move(edits));
  RunOptions options;
  options.listener = [&](TraceLine&& line) { breakpoint.record(std::move(line)); };
  Outcome outcome = execute(scenario, fabric, options);
  Json state = std::move(breakpoint.state);
  if (state.is_null()) {
    state = {{"position", outcome.steps + 1}, {"ended", true}, {"pending", Json::array()}};
  } else {
    // Of the final checks, only that of the history also applies to an unfinished run.
    const auto models = promised_models(scenario);
    for (std::size_t i = breakpoint.violations.size(); i < outcome.violations.size(); ++i) {
      const std::string& rule = outcome.violations[i].rule;
      if (rule == "linearizability" ||
          std::ranges::count(models, rule, &hosted::ConsistencyModel::rule) > 0)
        breakpoint.violations.push_back(outcome.violations[i]);
    }
    outcome.violations = std::move(breakpoint.violations);
  }
  state["stopped_by"] = breakpoint.reason;
  if (breakpoint.triggering_step) state["triggering_step"] = *breakpoint.triggering_step;
  state["nodes"] = breakpoint.trace.nodes(scenario.nodes);
  for (std::size_t n = 0; n < breakpoint.node_states.size(); ++n)
    state["nodes"][n].update(breakpoint.node_states[n]);
  state["time"] = outcome.ended.ns();
  state["warnings"] = outcome.skipped_edits;
  if (const auto check = outcome.checks.entries().find("linearizability");
      check != outcome.checks.entries().end() && outcome.violations.empty()) {
    const auto& [rule, entry] = *check;
    if (entry.gap == CheckList::Gap::undecided)
      state["warnings"].push_back(not_checked_text({rule}, entry.reason, entry.remedy));
  }
  return {std::move(state), breakpoint.trace.diagram(scenario, outcome)};
}

}  // namespace lockstep::sim::debugger
