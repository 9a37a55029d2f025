#include "sim/hosted/changing_checks.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <map>
#include <optional>

#include "sim/hosted/worker_process.hpp"
#include "sim/scenario/formats.hpp"
#include "sim/scenario/ignored_rules.hpp"
#include "sim/world/fabric/fabric.hpp"
#include "sim/world/verdict.hpp"

namespace lockstep::hosted {
namespace {

constexpr sim::RemarkKind check_changes_node{"check_changes_node"};

// Python examines about ten million values in a second.
constexpr std::uint64_t effort_of_single_run = 1'000'000, effort_in_series = 20'000;
constexpr std::uint64_t undoing_factor = 5;

// By program: the changes that this worker has seen. It repeats all its later runs, so that a
// campaign finds a rare violation too.
std::map<std::string, std::vector<NodeChange>> changes_seen_by_worker;

std::uint64_t runs_of_worker = 0;

bool is_sampled(const sim::Scenario& scenario) {
  return runs_of_worker <= 8 || scenario.seed % 64 == 1;
}

std::string change_text(const NodeChange& change) {
  return fmt::format("the check '{}' changes {}", change.check, change.field);
}

void add_new_changes(const std::vector<NodeChange>& more, std::vector<NodeChange>& changes) {
  for (const NodeChange& one : more) {
    if (std::ranges::count(changes, one.check, &NodeChange::check) == 0) changes.push_back(one);
  }
}

bool is_excused(const sim::Scenario& scenario, const sim::Violation& violation) {
  return std::ranges::count(scenario.expect.may_violate, violation.rule) > 0;
}

std::optional<sim::Violation> hidden_violation(const sim::Scenario& scenario,
                                               const CheckGuard& undoing, GuardedRunner run) {
  sim::RunOptions options;
  options.keep_history = options.tests_shared_state = false;
  const auto violations_with = [&](const CheckGuard& guard) {
    return run(scenario, *sim::make_loop_fabric(scenario), options, guard).outcome.violations;
  };
  std::vector<sim::Violation> found = violations_with(undoing);
  // What follows an excused violation does not count either.
  found.erase(
      std::ranges::find_if(found, [&](const auto& one) { return is_excused(scenario, one); }),
      found.end());
  if (found.empty()) return std::nullopt;
  // The first run may have had another network backend, or a search may have ended it early.
  const std::vector<sim::Violation> plain = violations_with({});
  if (std::ranges::count(plain, found.front().rule, &sim::Violation::rule) > 0) return std::nullopt;
  return found.front();
}

void report_hidden(const sim::Scenario& scenario, const std::vector<NodeChange>& changes,
                   const sim::Violation& hidden, sim::Outcome& outcome) {
  std::vector<std::string> texts;
  for (const NodeChange& change : changes) texts.push_back(change_text(change));
  const sim::Violation violation{
      machine_failure,
      fmt::format("{}, which hides a violation of {} ({}); let the check work on a copy",
                  fmt::join(texts, " and "), hidden.rule, hidden.text),
      hidden.node, hidden.at};
  outcome.violations.push_back(violation);
  sim::settle_verdict(scenario.expect, {violation},
                      {outcome.witnesses.begin(), outcome.witnesses.end()}, outcome);
}

}  // namespace

void add_change_remarks(const std::vector<NodeChange>& changes, sim::Remarks& remarks) {
  for (const NodeChange& change : changes) {
    if (change.only_fills_in) continue;
    remarks.add(
        check_changes_node,
        change_text(change) +
            ", so the nodes may behave differently without it; let the check work on a copy",
        change.check);
  }
}

sim::Outcome run_with_guarded_checks(const sim::Scenario& scenario, sim::Fabric& fabric,
                                     const sim::RunOptions& options, GuardedRunner run) {
  // The checks of a C++ protocol get constant nodes.
  if (scenario.format->program.empty()) return run(scenario, fabric, options, {}).outcome;
  const bool is_worker = is_worker_process();
  // In a search or a schedule, the library undoes each change at once.
  const bool is_thorough = !is_worker || ++runs_of_worker == 1 || options.director != nullptr ||
                           scenario.expect.violates == machine_failure;
  CheckGuard guard;
  if (is_thorough || is_sampled(scenario))
    guard = {CheckGuard::Mode::watch, is_thorough ? effort_of_single_run : effort_in_series};
  if (options.real != nullptr) guard.effort = effort_in_series;  // the nodes do not wait
  auto [outcome, changes] = run(scenario, fabric, options, guard);
  if (options.director != nullptr || options.real != nullptr) return std::move(outcome);

  if (is_worker) {
    std::vector<NodeChange>& seen = changes_seen_by_worker[scenario.format->program];
    add_new_changes(changes, seen);
    std::erase_if(seen, [](const NodeChange& one) { return one.only_fills_in; });
    add_new_changes(seen, changes);
  }
  // Only SimGrid reads a platform, and it runs once in a process.
  if (changes.empty() || !scenario.network.platform.empty() ||
      sim::is_ignored(scenario, machine_failure) ||
      !std::ranges::all_of(outcome.violations,
                           [&](const auto& one) { return is_excused(scenario, one); }))
    return std::move(outcome);
  guard = {CheckGuard::Mode::undo, guard.effort * undoing_factor};
  for (const NodeChange& change : changes) guard.checks.push_back(change.check);
  if (const auto hidden = hidden_violation(scenario, guard, run))
    report_hidden(scenario, changes, *hidden, outcome);
  return std::move(outcome);
}

}  // namespace lockstep::hosted
