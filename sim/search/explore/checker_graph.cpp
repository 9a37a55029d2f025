#include "sim/search/explore/checker_graph.hpp"

#include <algorithm>

#include "sim/check/state_key.hpp"
#include "sim/hosted/isolation/shared_state_check.hpp"
#include "sim/hosted/machine.hpp"
#include "sim/scenario/formats.hpp"
#include "sim/search/explore/inspection.hpp"
#include "sim/search/explore/replaying_checker.hpp"
#include "sim/search/explore/traitors.hpp"
#include "sim/world/channels.hpp"
#include "sim/world/real_nodes.hpp"

namespace lockstep::sim::explore {
namespace {

using Inputs = CheckedRules::Inputs;

bool is_listed(const std::vector<std::string>& names, const std::string& name) {
  return std::find(names.begin(), names.end(), name) != names.end();
}

}  // namespace

CheckerGraph::CheckerGraph(const Scenario& scenario, DirectedWorld& world, const NodeGraph& nodes,
                           const std::vector<Id>& initial_nodes)
    : scenario_(scenario), plan_(plan_of(scenario)), world_(world), nodes_(nodes) {
  Entry first{world.checker(), {}, {}};
  if (!first.checker)
    refuse(scenario, "protocol",
           "the program cannot check copies of its machines; implement the commands 'fork' and "
           "'judge' of the step protocol");
  first.checker->add_witnesses(witnesses_);
  if (first.checker->rules().inputs == Inputs::unknown)
    first.checker = make_replaying_checker(scenario);
  first.checker = with_decisions(std::move(first.checker), scenario, world);
  rules_ = first.checker->rules();
  classify_rules(scenario);
  if (rules_.inputs != Inputs::step) {
    const bool ordered = plan_.ordered_history && rules_.inputs != Inputs::unknown;
    first.nodes = initial_nodes;
    first.outputs.assign(ordered ? 1 : scenario.nodes, sequences_.number({}));
  }
  add(std::move(first));
}

void CheckerGraph::classify_rules(const Scenario& scenario) {
  if (!plan_.check_end) rules_.at_end.clear();
  for (auto* list : {&rules_.always, &rules_.at_end, &rules_.partly}) {
    for (const std::string& allowed : scenario.expect.may_violate) std::erase(*list, allowed);
  }
  rules_.always.emplace_back("internal check");
  if (scenario.format->definition) rules_.always.emplace_back(hosted::machine_failure);
  for (const std::string& rule : scenario.format->rules) {
    if (rule == hosted::shared_state_rule) continue;  // a search refuses shared state itself
    if (!is_listed(rules_.always, rule) && !is_listed(rules_.at_end, rule) &&
        !is_listed(rules_.partly, rule))
      unchecked_.push_back(rule);
  }
}

const Checked& CheckerGraph::check_step(Id checker, const Step& step) {
  const Checked*& known = known_steps_[pair_key(checker, step.id)];
  if (known == nullptr) known = &compute(entries_[checker], step);
  return *known;
}

const Checked& CheckerGraph::compute(const Entry& before, const Step& step) {
  if (step.failure) return failed_.emplace_back(Checked{0, {*step.failure}});
  Entry after{nullptr, before.nodes, before.outputs};
  const std::uint32_t node = nodes_.input(step.input).node;
  if (rules_.inputs != Inputs::step) {
    after.nodes[node] = step.after;
    Id& sequence = after.outputs[node % after.outputs.size()];
    if (!step.outputs.empty())
      sequence = sequences_.number(state_key(sequence, node, step.outputs));
  }
  const auto evaluate = [&]() -> const Checked& {
    after.checker = before.checker->copy();
    auto violations = show(*after.checker, step);
    if (!violations.empty()) return failed_.emplace_back(Checked{0, std::move(violations)});
    after.checker->add_witnesses(witnesses_);
    return add(std::move(after));
  };
  // A checker need not run its invariants after a crash, so that result is not reused.
  if (rules_.inputs != Inputs::cluster || !nodes_.state(step.after).machine) return evaluate();
  const Checked*& known = known_clusters_[state_key(after.nodes, after.outputs)];
  if (known == nullptr) known = &evaluate();
  return *known;
}

const Checked& CheckerGraph::add(Entry entry) {
  std::string key = state_key(entry.checker->history(), entry.nodes, entry.outputs);
  const Id id = entry.passed.after = keys_.number(std::move(key));
  if (id == entries_.size()) entries_.push_back(std::move(entry));
  return entries_.at(id).passed;
}

std::vector<Violation> CheckerGraph::show(Checker& checker, const Step& step) const {
  const NodeState& after = nodes_.state(step.after);
  return violations_in(checker, [&] {
    if (after.machine) return checker.stepped(plan_.from, NodeId(after.node + 1), *step.machine);
    checker.crashed(plan_.from, NodeId(after.node + 1), *step.machine);
  });
}

std::vector<Violation> CheckerGraph::violations_in(Checker& checker,
                                                   const std::function<void()>& call) const {
  std::optional<Violation> failure;
  run_inspected(scenario_, "in a check", [&] { failure = failure_of(call); });
  if (failure) return {*failure};
  auto found = std::exchange(checker.violations(), {});
  std::erase_if(found, [&](const Violation& one) { return is_listed(unchecked_, one.rule); });
  return found;
}

bool CheckerGraph::ignores(Id checker, const Step& step) const {
  const Checker& before = *entries_[checker].checker;
  const auto after = before.copy();
  return show(*after, step).empty() && after->history() == before.history();
}

std::vector<Violation> CheckerGraph::check_end(Id checker, const std::vector<Id>& nodes) {
  std::vector<const FrozenMachine*> machines;
  EndpointSet running;
  for (const Id id : nodes) {
    if (machines.emplace_back(nodes_.state(id).machine.get()) != nullptr)
      running.push_back(nodes_.state(id).node);
  }
  const auto groups = world_.steps().channels().links().groups_of(running);
  const auto copy = entries_[checker].checker->copy();
  return violations_in(*copy, [&] { copy->finished(plan_.from, machines, groups); });
}

}  // namespace lockstep::sim::explore
