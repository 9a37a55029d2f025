#include "sim/explore/explore.hpp"

#include <algorithm>

#include "sim/explore/replay.hpp"
#include "sim/explore/schedule.hpp"
#include "sim/explore/search.hpp"
#include "sim/scenario/document.hpp"

namespace lockstep::sim::explore {
namespace {

// The bounds on faults and timers count from the end of the scenario's own schedule.
State with_fresh_bounds(Model& model, State state) {
  std::fill(state.used.begin() + State::losses, state.used.end(), 0);
  for (Id& id : state.nodes) {
    NodeState node = model.nodes.state(id);
    if (node.term > model.plan.max_term && model.plan.max_term != Exploration::unlimited)
      refuse(model.scenario, "explore.max_term",
             "a node is already in term " + std::to_string(node.term) + "; raise the bound");
    node.firings.clear();
    id = model.nodes.add(std::move(node));
  }
  return state;
}

void describe_model(const Model& model, Report& report) {
  report.node_states = model.nodes.state_count();
  report.machine_steps = model.nodes.step_count();
  report.checker_states = model.checkers->size();
  report.witnesses = model.checkers->witnesses();
  report.rules = model.checkers->rules();
  report.unchecked = model.checkers->unchecked();
  for (Id id = 0; id < model.nodes.input_count(); ++id) {
    const Input& input = model.nodes.input(id);
    if (input.kind == Input::Kind::timer) report.timers.insert(input.name);
  }
}

void search_from(DirectedWorld& world, const Scenario& scenario, const Options& options,
                 Report& report) {
  const auto& allowed = scenario.expect.may_violate;
  for (const Violation& early : world.violations()) {
    if (std::find(allowed.begin(), allowed.end(), early.rule) == allowed.end())
      return report.violations.push_back({early.rule, early.text, {}});
  }
  Model model(scenario, world);
  model.checkers.emplace(scenario, world, model.nodes, model.initial.nodes);
  const Followed prefix = follow_schedule(model);
  if (!prefix.obstacle.empty())
    refuse(scenario, "schedule", prefix.obstacle + "; remove this step and the later ones");
  for (const Violation& early : prefix.violations)
    report.violations.push_back({early.rule, early.text, schedule_of(model, prefix.moves)});
  if (prefix.violations.empty())
    search(model, with_fresh_bounds(model, prefix.state), prefix.moves, options, report);
  describe_model(model, report);
}

// Takes the text of the violation from the replay.
bool is_repeated(const Scenario& scenario, Finding& finding) {
  const auto plan = std::make_shared<Exploration>(plan_of(scenario));
  plan->schedule = finding.schedule;
  Scenario scheduled = scenario;
  scheduled.exploration = plan;
  for (const Violation& violation : run_schedule(scheduled).violations) {
    if (violation.rule != finding.name) continue;
    finding.text = violation.text;
    return true;
  }
  return false;
}

void confirm_violations(const Scenario& scenario, Report& report) {
  for (Finding& finding : std::exchange(report.violations, {})) {
    if (is_repeated(scenario, finding)) {
      report.violations.push_back(std::move(finding));
    } else if (report.stopped.empty()) {
      report.stopped = "a replay did not repeat the violation of " + in_quotes(finding.name) +
                       " (" + finding.text + "); look for a use of time or of global variables";
    }
  }
}

void list_unreached(const Exploration& plan, Report& report) {
  for (const Exploration::Goal& goal : plan.goals) {
    const auto is_it = [&](const Finding& reached) { return reached.name == goal.name; };
    if (std::none_of(report.goals.begin(), report.goals.end(), is_it))
      report.unreached.push_back(goal.name);
  }
  for (const std::string& witness : plan.sometimes) {
    if (!report.witnesses.contains(witness)) report.unreached.push_back(witness);
  }
  for (const auto& [name, firings] : plan.timers) {
    if (firings > 0 && !report.timers.contains(name))
      report.unreached.push_back("a timer named " + in_quotes(name));
  }
  if (plan.check_end && report.counts.ends == 0) report.unreached.emplace_back("an end state");
}

}  // namespace

Report explore(const Scenario& given, const Options& options) {
  if (options.depth_first && plan_of(given).max_depth != Exploration::unlimited)
    refuse(given, "explore.max_depth",
           "a depth-first search would miss states within this bound; search breadth first");
  Scenario scenario = given;
  scenario.expect = {};  // it describes a whole run
  scenario.expect.may_violate = given.expect.may_violate;
  Report report;
  visit_start(scenario,
              [&](DirectedWorld& world) { search_from(world, scenario, options, report); });
  confirm_violations(scenario, report);
  list_unreached(plan_of(scenario), report);
  return report;
}

}  // namespace lockstep::sim::explore
