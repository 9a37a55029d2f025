#include "sim/hosted/completion.hpp"

#include <algorithm>
#include <sstream>
#include <string>

#include "core/text/one_line.hpp"
#include "sim/hosted/run.hpp"
#include "sim/hosted/service/operations.hpp"
#include "sim/scenario/formats.hpp"
#include "sim/scenario/ignored_rules.hpp"
#include "sim/scenario/promised_models.hpp"
#include "sim/world/never_seen_text.hpp"

namespace lockstep::hosted {

constexpr sim::RemarkKind internal_rule_violated{"internal_rule_violated", sim::Severity::note};

// A broken rule of Raft may be harmless, so the result says what it has led to.
static void report_harm(const Description& description, const sim::Scenario& scenario,
                        sim::Outcome& outcome) {
  const auto is_internal = [&](const sim::Violation& violation) {
    return description.checks && description.checks->is_internal(violation.rule);
  };
  if (std::ranges::none_of(outcome.violations, is_internal)) return;
  const auto models = sim::promised_models(scenario);
  const auto harm = std::ranges::find_if(outcome.violations, [&](const sim::Violation& violation) {
    return std::ranges::count(models, violation.rule, &ConsistencyModel::rule) > 0 ||
           violation.rule == "recovery" || violation.rule == library_failure;
  });
  const bool judges_clients = description.service && scenario.expect.linearizable.value_or(true);
  const std::string effect = harm != outcome.violations.end()
                                 ? "this run also shows harm, as a violation of " + harm->rule
                             : judges_clients ? "no harm to clients was found in this run"
                                              : "this run did not check what clients see";
  outcome.remarks.add(internal_rule_violated, "the rules of Raft are internal; " + effect, effect);
}

static void list_idle_liveness(const Run& run, sim::Outcome& outcome) {
  const Description& description = run.definition.description();
  const sim::Scenario& scenario = *run.options.scenario;
  if (run.liveness_postponed) {
    for (const std::string& rule : description.liveness) {
      outcome.checks.skipped(rule, "clients were active within 'recovers_within' of the end",
                             "set an earlier workload.stop");
    }
  }
  if (outcome.checks.is_judged("recovery") && scenario.workload.clients == 0 &&
      scenario.format->liveness_rules.empty()) {
    outcome.checks.skipped("recovery", "there are neither clients nor liveness conditions",
                           "add one of the two, or remove expect.recovers_within");
  }
}

void complete_outcome(Run& run, bool is_directed, sim::Outcome& outcome) {
  const sim::Scenario& scenario = *run.options.scenario;
  for (const auto& [name, meaning] : run.definition.description().distributions)
    outcome.distributions.emplace_back(name, run.samples_of(name));
  run.session().amend(outcome);
  run.shared_state.amend(outcome);
  if (!is_directed) run.notices.add_evidence(scenario, outcome);
  if (run.service_checker) run.service_checker->amend(outcome);
  report_harm(run.definition.description(), scenario, outcome);
  list_idle_liveness(run, outcome);
  run.add_remarks(outcome.remarks);
  if (run.failure) {
    // What the scenario expects of the rest of the run is beside the point.
    for (const std::string& condition : scenario.expect.sometimes)
      std::erase(outcome.reasons, sim::never_seen_text(condition));
    if (outcome.verdict == sim::RunVerdict::pass && sim::is_ignored(scenario, run.failure->rule)) {
      outcome.verdict = sim::RunVerdict::undecided;
      outcome.reasons.push_back("the run ended early with a violation of " + run.failure->rule);
    }
    std::istringstream details(run.failure->details);
    for (std::string line; std::getline(details, line);)
      outcome.reasons.push_back(text::one_line(line));
  }
}

}  // namespace lockstep::hosted
