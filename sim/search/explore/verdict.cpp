#include "sim/search/explore/verdict.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>

#include "sim/hosted/checks/standard_checks.hpp"
#include "sim/hosted/definition.hpp"
#include "sim/hosted/service/checker.hpp"
#include "sim/scenario/document.hpp"
#include "sim/scenario/formats.hpp"
#include "sim/scenario/ignored_rules.hpp"
#include "sim/scenario/promised_models.hpp"
#include "sim/search/explore/cycles.hpp"
#include "sim/world/byzantine/declaration.hpp"
#include "sim/world/declared_checks.hpp"
#include "sim/world/evidence.hpp"

namespace lockstep::sim::explore {
namespace {

std::string cut_cycles(const Report& report) {
  const auto& bounds = report.cycles.cut_by;
  return fmt::format("the bound{} {} cut possible cycles", bounds.size() > 1 ? "s" : "",
                     fmt::join(bounds, " and "));
}

std::string cycle_remedy(const Report& report) {
  if (!report.cycles.cut_by.contains("timers")) return "search again with wider bounds";
  return "set explore.timers to unlimited and explore.clocks to frozen";
}

// A condition counts as judged on cycles only if the search has seen all of them.
void list_cycle_checks(const Scenario& scenario, Report& report) {
  for (const std::string& rule : liveness_rules(scenario, report.rules)) {
    if (std::ranges::count(report.violations, rule, &Finding::name) > 0) continue;
    if (!report.stopped.empty()) {
      report.checks.skipped(rule + " on cycles", "the search stopped",
                            "states repeat only if clocks, counters, notices, records and messages "
                            "in flight do not grow; see clocks, history, max_in_flight and "
                            "drop_ignored under explore");
    } else if (!report.cycles.cut_by.empty()) {
      report.checks.skipped(rule + " on cycles", cut_cycles(report), cycle_remedy(report));
    } else if (report.cycles.unsteady.contains(rule) && must_stay_true(scenario, rule)) {
      report.checks.skipped(
          rule + " on cycles",
          "timers that fire too early may be why the condition keeps turning false",
          "turn those timers off in explore.timers, or use run or fuzz");
    }
  }
}

void qualify_end_checks(const Scenario& scenario, Report& report) {
  if (!plan_of(scenario).check_end) return;
  const auto is_only_guard = [](const std::string& rule) { return is_guard(rule); };
  if (std::ranges::all_of(report.rules.at_end, is_only_guard) && report.rules.partly.empty())
    report.caveats.emplace_back("check_end had no liveness condition or final invariant to check");
  if (hosted::service_of(*scenario.format) != nullptr)
    report.caveats.emplace_back("a search does not check that every operation gets a reply");
}

// The rules that were checked in end states or on cycles.
std::vector<std::string> tested_at_end(const Scenario& scenario, const Report& report) {
  if (report.counts.ends > 0) return report.rules.at_end;
  if (report.cycles.states > 0) return liveness_rules(scenario, report.rules);
  return {};
}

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
  if (service == nullptr || report.witnesses.contains(hosted::result_checked)) return {};
  if (const hosted::ConsistencyModel& model = *hosted::model_of(scenario);
      !model.is_linearizable()) {
    if (is_ignored(scenario, model.rule)) return {};
    if (std::string why = hosted::why_not_searched(scenario); !why.empty()) return why;
    return model.rule +
           " was never tested, because too few operations succeeded; raise explore.proposals or "
           "the other bounds, or use the fuzzer";
  }
  if (scenario.expect.linearizable == false) return {};
  if (service->is_optional && scenario.workload.clients == 0) return {};
  if (service->open_clients)
    return "the protocol's own client takes no steps in a search, so linearizability was never "
           "tested; use the fuzzer, or set expect.linearizable to false";
  return "no read succeeded, so linearizability was never tested; raise explore.proposals or the "
         "other bounds, or set expect.linearizable to false";
}

bool tested_an_invariant(const Scenario& scenario, const Report& report, bool lacks_decisions) {
  std::set<std::string> tested(report.rules.always.begin(), report.rules.always.end());
  tested.insert(report.rules.partly.begin(), report.rules.partly.end());
  for (const std::string& rule : tested_at_end(scenario, report)) tested.insert(rule);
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
  if (tested_an_invariant(scenario, report, !no_decision.empty()) || !plan.goals.empty() ||
      !plan.sometimes.empty())
    return {};
  if (!no_decision.empty()) return no_decision + "; check the notice's name, or raise the bounds";
  if (!has_invariants(*scenario.format)) return {};  // its handlers may contain the checks
  if (!report.cycles.cut_by.empty()) return cut_cycles(report) + "; " + cycle_remedy(report);
  return "none of the protocol's invariants was checked; see explore.check_end and "
         "expect.may_violate";
}

void list_unchecked_rule(const Scenario& scenario, const std::string& rule, CheckList& checks) {
  const auto is_in = [&](const auto& rules) { return std::ranges::count(rules, rule) > 0; };
  // Only an expectation about a timed run asks for these.
  for (const RuleTiming timing : {RuleTiming::recovery, RuleTiming::progress,
                                  RuleTiming::steady_leader, RuleTiming::stragglers}) {
    if (has_timing(rule, timing)) return;
  }
  if (is_guard(rule) || checks.entries().contains(rule)) return;
  if (is_in(scenario.expect.may_violate)) {
    checks.waived(rule, "expect.may_violate");
  } else if (!plan_of(scenario).check_end && is_in(scenario.format->liveness_rules)) {
    checks.skipped(rule, "the search did not look at end states", "set explore.check_end");
  } else {
    checks.skipped(rule, "a search has no time, clients or end of a run",
                   "try explore.check_end, or use run or fuzz");
  }
}

PremiseSigns signs_of(const Report& report) {
  PremiseSigns signs = report.signs;
  for (const std::string& witness : report.witnesses) signs.add(witness);
  signs.add(decision_sign, report.decided);
  signs.add(survivor_sign, report.counts.transitions > 0);
  return signs;
}

// A goal or a required coverage condition is a check too, although the list does not have it.
std::string strict_objection(const Scenario& scenario, const CheckList& checks) {
  const Exploration& plan = plan_of(scenario);
  const bool has_targets = !plan.goals.empty() || !plan.sometimes.empty();
  return has_targets ? checks.unjudged_objection() : checks.strict_objection();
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
    if (std::ranges::count(tested_at_end(scenario, report), rule) == 0)
      checks.skipped(rule, "the search reached no end state", "raise the bounds");
  }
  list_cycle_checks(scenario, report);
  for (const std::string& rule : report.unchecked) list_unchecked_rule(scenario, rule, checks);
  if (!missing_decision(scenario, report).empty()) {
    for (const std::string& rule : scenario.format->rules) {
      if (has_timing(rule, RuleTiming::decisions) && checks.is_judged(rule))
        checks.skipped(rule, no_decision_reason, "raise the bounds");
    }
  }
  for (const hosted::ConsistencyModel* model : promised_models(scenario)) {
    if (checks.is_judged(model->rule) && !report.witnesses.contains(hosted::write_observed))
      checks.skipped(model->rule, "no read succeeded after a write", "raise explore.proposals");
  }
  hosted::list_unsearched_models(scenario, checks);
  require_premises(*scenario.format, signs_of(report), checks);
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
    report.undecided = strict_objection(scenario, report.checks);
  if (!report.undecided.empty()) return;
  if (!report.cycles.cut_by.empty())
    report.caveats.push_back(cut_cycles(report) + ", so a livelock may be missed");
  for (const std::string& rule : report.cycles.unsteady)
    report.caveats.push_back(in_quotes(rule) + " does not stay true on a fair cycle");
  qualify_end_checks(scenario, report);
  if (!no_decision.empty()) {
    report.caveats.push_back(no_decision);
  } else if (!tested_an_invariant(scenario, report, false)) {
    report.caveats.emplace_back("no invariant was checked, only that no handler fails");
  }
  if (report.random_use == hosted::RandomUse::none) return;
  report.caveats.push_back(fmt::format(
      "random numbers {} drawn and only one sequence was tried (seed {})",
      report.random_use == hosted::RandomUse::drawn ? "were" : "may have been", scenario.seed));
}

}  // namespace lockstep::sim::explore
