#include "sim/search/explore/verdict.hpp"

#include <fmt/core.h>

#include <algorithm>

#include "sim/hosted/checks/standard_checks.hpp"
#include "sim/hosted/definition.hpp"
#include "sim/hosted/service/checker.hpp"
#include "sim/scenario/document.hpp"
#include "sim/scenario/formats.hpp"
#include "sim/scenario/ignored_rules.hpp"
#include "sim/world/byzantine/declaration.hpp"
#include "sim/world/declared_checks.hpp"
#include "sim/world/evidence.hpp"

namespace lockstep::sim::explore {
namespace {

constexpr const char* cycles_caveat = "cycles were not searched";

// Empty unless the protocol declares a notice for decisions, and no node emitted it.
std::string missing_decision(const Scenario& scenario, const Report& report) {
  const auto& declaration = scenario.format->byzantine;
  if (!declaration || declaration->decision.empty() || report.decided) return {};
  return "no node emitted the notice " + in_quotes(declaration->decision) +
         ", so agreement was never tested";
}

// Empty unless the protocol declares a service, and no operation returned a result.
std::string missing_result(const Scenario& scenario, const Report& report) {
  const hosted::Service* const service = hosted::service_of(*scenario.format);
  if (service == nullptr || scenario.expect.linearizable == false ||
      report.witnesses.contains(hosted::result_checked))
    return {};
  if (service->is_optional && scenario.workload.clients == 0) return {};
  if (service->open_clients)
    return "the protocol's own client takes no steps in a search, so linearizability was never "
           "tested; use the fuzzer, or set expect.linearizable to false";
  return "no read succeeded, so linearizability was never tested; raise explore.proposals or the "
         "other bounds, or set expect.linearizable to false";
}

bool tested_an_invariant(const Report& report, bool lacks_decisions) {
  std::set<std::string> tested(report.rules.always.begin(), report.rules.always.end());
  tested.insert(report.rules.partly.begin(), report.rules.partly.end());
  if (report.counts.ends > 0) tested.insert(report.rules.at_end.begin(), report.rules.at_end.end());
  for (const char* rule : {"internal check", hosted::machine_failure}) tested.erase(rule);
  if (lacks_decisions) {
    for (const char* rule : {"agreement", "integrity", "validity", "progress"}) tested.erase(rule);
  }
  return !tested.empty();
}

bool has_invariants(const ProtocolFormat& format) {
  if (!format.definition) return true;
  const hosted::Description& description = format.definition->description();
  return !description.invariants.empty() || !description.liveness.empty() || description.checks;
}

// Moves the rules of each ready-made check that judged no notice to the unchecked ones.
void discount_idle_checks(const Scenario& scenario, Report& report) {
  const auto& definition = scenario.format->definition;
  if (!definition || !definition->description().checks) return;
  const Exploration& plan = plan_of(scenario);
  for (const hosted::StandardCheck& one : definition->description().checks->all) {
    if (report.witnesses.contains(one.witness())) continue;
    for (const std::string& rule : one.safety) {
      if (std::erase(report.rules.always, rule) == 0) continue;
      report.unchecked.push_back(rule);
      report.checks.skipped(rule, one.gap(), "add explore.requests, or raise the bounds");
    }
    if (plan.goals.empty() && plan.sometimes.empty()) {
      report.undecided = one.gap() + "; add explore.requests, or raise the bounds";
    } else {
      report.caveats.push_back(one.gap());
    }
  }
}

std::string why_undecided(const Scenario& scenario, const Report& report,
                          const std::string& no_decision) {
  if (report.counts.transitions == 0 && report.counts.states <= 1)
    return "no step was possible; start some nodes, add explore.requests or raise the bounds";
  if (std::string reason = missing_result(scenario, report); !reason.empty()) return reason;
  const Exploration& plan = plan_of(scenario);
  if (tested_an_invariant(report, !no_decision.empty()) || !plan.goals.empty() ||
      !plan.sometimes.empty())
    return {};
  if (!no_decision.empty()) return no_decision + "; check the notice's name, or raise the bounds";
  if (!has_invariants(*scenario.format)) return {};  // its handlers may contain the checks
  return "none of the protocol's invariants was checked; see explore.check_end and "
         "expect.may_violate";
}

void list_unchecked_rule(const Scenario& scenario, const std::string& rule, CheckList& checks) {
  const auto is_in = [&](const auto& rules) { return std::ranges::count(rules, rule) > 0; };
  // Only an expectation about a timed run asks for these.
  if (is_guard(rule) || rule == "recovery" || rule == "progress" || rule == "steady leader" ||
      rule == "follower left behind" || checks.entries().contains(rule))
    return;
  if (is_in(scenario.expect.may_violate)) {
    checks.waived(rule, "expect.may_violate");
  } else if (!plan_of(scenario).check_end && is_in(scenario.format->liveness_rules)) {
    checks.skipped(rule, "the search did not look at end states", "set explore.check_end");
  } else {
    checks.skipped(rule, "a search has no time, clients or end of a run",
                   "try explore.check_end, or use run or fuzz");
  }
}

}  // namespace

void list_checks(const Scenario& scenario, Report& report) {
  CheckList& checks = report.checks;
  for (const auto* rules : {&report.rules.always, &report.rules.partly, &report.rules.at_end}) {
    for (const std::string& rule : *rules) {
      if (!is_guard(rule) && !checks.entries().contains(rule)) checks.judged(rule);
    }
  }
  for (const std::string& rule : report.rules.at_end) {
    if (!checks.is_judged(rule) || is_ignored(scenario, rule)) continue;
    if (report.counts.ends == 0) {
      checks.skipped(rule, "the search reached no end state", "raise the bounds");
    } else if (std::ranges::count(scenario.format->liveness_rules, rule) > 0) {
      checks.skipped(rule + " on cycles", cycles_caveat,
                     "to find a livelock, use run or fuzz with expect.recovers_within");
    }
  }
  for (const std::string& rule : report.unchecked) list_unchecked_rule(scenario, rule, checks);
  if (!missing_decision(scenario, report).empty()) {
    for (const char* rule : {"agreement", "integrity", "validity"}) {
      if (checks.is_judged(rule)) checks.skipped(rule, no_decision_reason, "raise the bounds");
    }
  }
  if (checks.is_judged("linearizability") && !missing_result(scenario, report).empty())
    checks.skipped("linearizability", "no read succeeded", "raise explore.proposals");
  for (const Finding& violation : report.violations) {
    if (!is_guard(violation.name)) checks.judged(violation.name);
  }
  waive_checks(scenario, checks);
}

void qualify_verdict(const Scenario& scenario, Report& report) {
  const std::string no_decision = missing_decision(scenario, report);
  report.undecided = why_undecided(scenario, report, no_decision);
  discount_idle_checks(scenario, report);
  list_checks(scenario, report);
  if (report.undecided.empty() && scenario.expect.strict)
    report.undecided = report.checks.strict_objection();
  if (!report.undecided.empty()) return;
  const auto is_liveness = [&](const std::string& rule) {
    return std::ranges::count(scenario.format->liveness_rules, rule) > 0 &&
           !is_ignored(scenario, rule);
  };
  if (std::ranges::any_of(report.rules.at_end, is_liveness))
    report.caveats.push_back(std::string(cycles_caveat) + ", so a livelock would be missed");
  if (!no_decision.empty()) {
    report.caveats.push_back(no_decision);
  } else if (!tested_an_invariant(report, false)) {
    report.caveats.emplace_back("no invariant was checked, only that no handler fails");
  }
  if (report.random_use == hosted::RandomUse::none) return;
  report.caveats.push_back(fmt::format(
      "random numbers {} drawn and only one sequence was tried (seed {})",
      report.random_use == hosted::RandomUse::drawn ? "were" : "may have been", scenario.seed));
}

}  // namespace lockstep::sim::explore
