#include "sim/search/explore/verdict.hpp"

#include <fmt/core.h>

#include "sim/hosted/checks/standard_checks.hpp"
#include "sim/hosted/definition.hpp"
#include "sim/hosted/service/checker.hpp"
#include "sim/scenario/document.hpp"
#include "sim/scenario/formats.hpp"
#include "sim/world/byzantine/declaration.hpp"

namespace lockstep::sim::explore {
namespace {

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
      if (std::erase(report.rules.always, rule) > 0) report.unchecked.push_back(rule);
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

}  // namespace

void qualify_verdict(const Scenario& scenario, Report& report) {
  const std::string no_decision = missing_decision(scenario, report);
  report.undecided = why_undecided(scenario, report, no_decision);
  discount_idle_checks(scenario, report);
  if (!report.undecided.empty()) return;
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
