#include "sim/search/explore/checker_graph.hpp"

#include <algorithm>

#include "sim/check/remote_checks.hpp"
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

// All of them must be judged within the timeout of one step.
constexpr std::size_t max_clusters_at_once = 256;

bool is_listed(const std::vector<std::string>& names, const std::string& name) {
  return std::find(names.begin(), names.end(), name) != names.end();
}

}  // namespace

CheckerGraph::CheckerGraph(const Scenario& scenario, DirectedWorld& world, const NodeGraph& nodes,
                           const std::vector<Id>& initial_nodes)
    : scenario_(scenario), plan_(plan_of(scenario)), world_(world), nodes_(nodes) {
  Entry first{world.checker()};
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
    row_ = initial_nodes;
    row_.insert(row_.end(), ordered ? 1 : scenario.nodes, sequences_.number({}));
    first.cluster = number_cluster();
    const RemoteChecks* const remote = first.checker->remote_checks();
    can_check_together_ = remote != nullptr && remote->can_judge_together();
  } else {
    clusters_.emplace_back();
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

// A checker need not run its invariants after a crash, so that result is not reused.
bool CheckerGraph::is_decided_by_cluster(const Step& step) const {
  return rules_.inputs == Inputs::cluster && !step.failure && nodes_.state(step.after).machine;
}

Id CheckerGraph::cluster_after(const Entry& before, const Step& step) {
  if (rules_.inputs == Inputs::step) return 0;
  const bool adds_outputs = !step.outputs.empty() && !plan_.forgets_outputs;
  if (step.after == step.before && !adds_outputs) return before.cluster;
  std::ranges::copy(rows_[before.cluster], row_.begin());
  const std::uint32_t node = nodes_.input(step.input).node;
  row_[node] = step.after;
  if (adds_outputs) {
    Id& sequence = row_[scenario_.nodes + node % (row_.size() - scenario_.nodes)];
    sequence = sequences_.number(state_key(sequence, node, step.outputs));
  }
  return number_cluster();
}

Id CheckerGraph::number_cluster() {
  const Id id = rows_.number(row_);
  if (id == clusters_.size()) clusters_.emplace_back();
  return id;
}

const Checked& CheckerGraph::check_step(Id checker, const Step& step) {
  // There are many more such pairs than clusters, and the cluster is as quick to look up.
  if (is_decided_by_cluster(step) && step.outputs.empty()) return compute(checker, step);
  const Checked*& known = known_steps_[pair_key(checker, step.id)];
  if (known == nullptr) known = &compute(checker, step);
  return *known;
}

const Checked& CheckerGraph::compute(Id checker, const Step& step) {
  if (step.failure) return failed_.emplace_back(Checked{0, {*step.failure}});
  const Id id = cluster_after(entries_[checker], step);
  const Cluster cluster = clusters_[id];
  if (cluster.result != nullptr && is_decided_by_cluster(step)) return *cluster.result;
  return conclude(show_to_copy({checker, &step}, id, cluster.holds));
}

std::vector<const Checked*> CheckerGraph::check_together(std::span<const StepToCheck> steps) {
  std::vector<Shown> questions;
  // Two loops let the cache misses of the second overlap.
  std::vector<Id> clusters;
  clusters.reserve(steps.size());
  for (const auto& [checker, step] : steps) {
    clusters.push_back(step->failure ? 0 : cluster_after(entries_[checker], *step));
    __builtin_prefetch(&clusters_[clusters.back()]);
  }
  for (std::size_t i = 0; i < steps.size(); ++i) {
    if (steps[i].step->failure) continue;
    if (begin_question(steps[i], clusters[i]))
      questions.push_back(show_to_copy(steps[i], clusters[i], true));
    if (questions.size() == max_clusters_at_once) ask(questions);
  }
  if (!questions.empty()) ask(questions);
  std::vector<const Checked*> results(steps.size());
  for (std::size_t i = 0; i < steps.size(); ++i) {
    if (is_decided_by_cluster(*steps[i].step)) results[i] = clusters_[clusters[i]].result;
  }
  return results;
}

// Returns false if the answer is known or on its way, or if the step must be checked alone.
bool CheckerGraph::begin_question(const StepToCheck& one, Id cluster) {
  Cluster& known = clusters_[cluster];
  const bool is_decided = is_decided_by_cluster(*one.step);
  if (known.holds || (is_decided && known.result != nullptr)) return false;
  // A check may fail in a cluster without a running node.
  const auto nodes = rows_[cluster].first(scenario_.nodes);
  if (std::ranges::none_of(nodes, [&](Id id) { return nodes_.state(id).machine != nullptr; }))
    return false;
  if (is_decided || plan_.ordered_history) {
    if (std::exchange(known.is_asked, true)) return false;
    if (is_decided) return true;
  }
  return known_steps_.try_emplace(pair_key(one.checker, one.step->id)).second;
}

void CheckerGraph::ask(std::vector<Shown>& questions) {
  std::vector<RemoteChecks*> copies;
  copies.reserve(questions.size());
  for (const Shown& one : questions) copies.push_back(one.entry.checker->remote_checks());
  if (const auto failure = failure_of([&] { copies[0]->judge_together(copies, witnesses_); }))
    throw BatchFailed(failure->text);
  for (Shown& one : questions) {
    for (Violation& found : std::exchange(one.entry.checker->violations(), {})) {
      if (!is_listed(unchecked_, found.rule)) one.violations.push_back(std::move(found));
    }
    const auto [checker, step] = one.origin;
    const Checked& result = conclude(std::move(one));
    if (!is_decided_by_cluster(*step)) known_steps_[pair_key(checker, step->id)] = &result;
  }
  questions.clear();
}

auto CheckerGraph::show_to_copy(const StepToCheck& one, Id cluster, bool skips_remote_checks) const
    -> Shown {
  Shown shown{one, {entries_[one.checker].checker->copy(), cluster}, {}};
  RemoteChecks* const remote = shown.entry.checker->remote_checks();
  if (remote != nullptr && skips_remote_checks) remote->skip_next();
  shown.violations = show(*shown.entry.checker, *one.step);
  return shown;
}

const Checked& CheckerGraph::conclude(Shown shown) {
  Cluster& cluster = clusters_[shown.entry.cluster];
  const bool passed = shown.violations.empty();
  if (passed) shown.entry.checker->add_witnesses(witnesses_);
  if (passed) shown.entry.checker->add_signs(signs_);
  // Without the order of the outputs, a row does not determine all that the remote checks see.
  if (passed && plan_.ordered_history && rules_.inputs != Inputs::step) cluster.holds = true;
  const Checked& result = passed ? add(std::move(shown.entry))
                                 : failed_.emplace_back(Checked{0, std::move(shown.violations)});
  if (is_decided_by_cluster(*shown.origin.step)) cluster.result = &result;
  return result;
}

const Checked& CheckerGraph::add(Entry entry) {
  std::string key = state_key(entry.checker->history(), entry.cluster);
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
  return check_cluster(checker, nodes, &Checker::finished);
}

std::vector<Violation> CheckerGraph::check_liveness(Id checker, const std::vector<Id>& nodes) {
  return check_cluster(checker, nodes, &Checker::judge_liveness);
}

std::vector<Violation> CheckerGraph::check_cluster(Id checker, const std::vector<Id>& nodes,
                                                   decltype(&Checker::finished) judge) {
  std::vector<const FrozenMachine*> machines;
  EndpointSet running;
  for (const Id id : nodes) {
    if (machines.emplace_back(nodes_.state(id).machine.get()) != nullptr)
      running.push_back(nodes_.state(id).node);
  }
  const auto groups = world_.steps().channels().links().groups_of(running);
  const auto copy = entries_[checker].checker->copy();
  return violations_in(*copy, [&] { (*copy.*judge)(plan_.from, machines, groups); });
}

}  // namespace lockstep::sim::explore
