#include "sim/world/declared_checks.hpp"

#include <algorithm>
#include <string>
#include <utility>

#include "sim/scenario/formats.hpp"
#include "sim/scenario/ignored_rules.hpp"
#include "sim/scenario/rounds.hpp"
#include "sim/world/byzantine/declaration.hpp"
#include "sim/world/evidence.hpp"
#include "sim/world/run_remarks.hpp"

namespace lockstep::sim {
namespace {

// Decides for each rule of a protocol whether the run has judged it.
class RuleLister {
 public:
  RuleLister(const Scenario& scenario, const QuietChecks& quiet, RunEnding ending, Outcome& outcome)
      : scenario_(scenario), quiet_(quiet), ending_(ending), outcome_(outcome) {}

  void list(const std::string& rule) {
    const Expect& expect = scenario_.expect;
    const RuleTiming timing = timing_of(rule);
    if (timing == RuleTiming::quiet) {
      list_quiet(rule, quiet_.liveness);
    } else if (timing == RuleTiming::steady_leader) {
      if (expect.steady) list_quiet(rule, quiet_.steady_leader);
    } else if (timing == RuleTiming::stragglers) {
      if (expect.steady) list_quiet(rule, quiet_.stragglers);
    } else if (timing == RuleTiming::recovery) {
      if (expect.recovers_within && !skip_if_cut_short(rule)) checks_.judged(rule);
    } else if (timing == RuleTiming::progress && format_.byzantine) {
      list_progress(rule);
    } else if (timing == RuleTiming::history && format_.has_clients) {
      // Whoever checks a history lists this rule. Without clients, nobody has asked for it.
      if (scenario_.workload.clients > 0) list_linearizability(false, false, false, checks_);
    } else if (outcome_.steps == outcome_.client_steps &&
               (outcome_.steps > 0 || outcome_.history.empty())) {
      checks_.skipped(rule, "no node took a step", "remove a node from 'down'");
    } else if (outcome_.decisions == 0U && timing == RuleTiming::decisions) {
      checks_.skipped(rule, no_decision_reason, no_decision_remedy);
    } else {
      checks_.judged(rule);
    }
  }

  void list_quiet(const std::string& rule, bool judged) {
    if (judged) return checks_.judged(rule);
    if (ending_ != RunEnding::scheduled && !scenario_.expect.recovers_within)
      return checks_.skipped(rule, "the scenario sets no deadline", "set expect.recovers_within");
    if (skip_if_cut_short(rule)) return;
    if (timing_of(rule) == RuleTiming::stragglers && quiet_.steady_leader &&
        scenario_.workload.clients == 0) {
      return checks_.skipped(rule, "no client wrote after the cluster had recovered",
                             "add a workload");
    }
    checks_.skipped(rule, "the run did not stay free of faults and message loss for long enough",
                    "end all faults with 'heal', and let the run go on for longer than "
                    "expect.recovers_within");
  }

 private:
  [[nodiscard]] RuleTiming timing_of(const std::string& rule) const {
    if (std::ranges::count(format_.liveness_rules, rule) > 0) return RuleTiming::quiet;
    const RuleSpec* const general = find_general_rule(rule);
    return general != nullptr ? general->timing : RuleTiming::steps;
  }

  bool skip_if_cut_short(const std::string& rule) {
    if (ending_ == RunEnding::scheduled) {
      checks_.skipped(rule, "the run follows a schedule", "run the scenario without 'schedule'");
    } else if (ending_ == RunEnding::stopped) {
      checks_.skipped(
          rule, "the run ended early",
          outcome_.violations.empty() ? "set calm.stop to false" : "correct the violation");
    }
    return ending_ != RunEnding::complete;
  }

  void list_progress(const std::string& rule) {
    if (scenario_.byzantine && scenario_.byzantine->calm.progress_within) {
      if (ending_ != RunEnding::scheduled || !skip_if_cut_short(rule)) checks_.judged(rule);
    } else if (format_.byzantine->progress != byzantine::Progress::clients ||
               !scenario_.expect.recovers_within) {  // otherwise "recovery" says the same
      checks_.skipped(rule, "the scenario sets no deadline", "set calm.progress_within");
    }
  }

  const Scenario& scenario_;
  const ProtocolFormat& format_ = *scenario_.format;
  const QuietChecks& quiet_;
  RunEnding ending_;
  Outcome& outcome_;
  CheckList& checks_ = outcome_.checks;
};

void list_assertions(const Expect& expect, CheckList& checks) {
  const RunClaims& claims = expect.claims;
  const std::pair<const char*, bool> keys[] = {
      {"expect.figures", !claims.figures.empty()},
      {"expect.messages", !claims.messages.empty()},
      {"expect.states", !claims.states.empty()},
      {"expect.never", !claims.unseen.empty()},
      {"expect.answers", !claims.answers.empty()},
      {"expect.sometimes", !expect.sometimes.empty()},
      {"expect.recovers_each_within", claims.recovers_each_within.has_value()}};
  for (const auto& [key, is_set] : keys) {
    if (is_set && !checks.entries().contains(key)) checks.judged(key);
  }
}

// The checker of linearizability sees only the operations on single keys, and may have seen none.
void correct_reason_of_linearizability(Outcome& outcome) {
  const auto entry = outcome.checks.entries().find("linearizability");
  if (entry == outcome.checks.entries().end() || entry->second.gap != CheckList::Gap::no_success ||
      evidence_of(outcome).operations.value_or(0) == 0)
    return;
  outcome.checks.skipped(
      "linearizability", "none of the successful operations is a plain read or write",
      "add reads and writes to workload.mix, or set expect.linearizable to false");
}

PremiseSigns signs_of(const Scenario& scenario, const Outcome& outcome) {
  PremiseSigns signs = outcome.signs;
  for (const std::string& witness : outcome.witnesses) signs.add(witness);
  signs.add_metrics(outcome.figures);
  signs.add(decision_sign, outcome.decisions.value_or(0) > 0);
  for (const Fault& fault : scenario.faults) {
    if (const auto* order = std::get_if<Tell>(&fault.action)) signs.expect(order->verb);
  }
  return signs;
}

// A violation shows that its rule was checked, whatever the signs say.
void keep_exercised_rules(const Scenario& scenario, Outcome& outcome) {
  std::vector<std::string> violated;
  for (const Violation& violation : outcome.violations) {
    if (outcome.checks.entries().contains(violation.rule)) violated.push_back(violation.rule);
  }
  if (scenario.format != nullptr && !scenario.format->rule_table.empty())
    require_premises(*scenario.format, signs_of(scenario, outcome), outcome.checks);
  for (const std::string& rule : violated) outcome.checks.judged(rule);
}

}  // namespace

bool is_guard(std::string_view rule) { return has_timing(rule, RuleTiming::guard); }

void list_declared_checks(const Scenario& scenario, const QuietChecks& quiet, RunEnding ending,
                          Outcome& outcome) {
  list_assertions(scenario.expect, outcome.checks);
  if (scenario.format == nullptr) return;
  RuleLister lister(scenario, quiet, ending, outcome);
  for (const std::string& rule : scenario.format->rules) {
    if (!is_guard(rule) && !outcome.checks.entries().contains(rule)) lister.list(rule);
  }
  correct_reason_of_linearizability(outcome);
  if (quiet.has_unnamed_rules) lister.list_quiet("the rules of judge_quiet", quiet.liveness);
}

void waive_checks(const Scenario& scenario, CheckList& checks) {
  if (scenario.expect.linearizable == false)
    checks.waived("linearizability", "expect.linearizable");
  for (const std::string& rule : ignored_rules(scenario)) checks.waived(rule, "expect.ignore");
}

void conclude_checks(const Scenario& scenario, Outcome& outcome) {
  keep_exercised_rules(scenario, outcome);
  waive_checks(scenario, outcome.checks);
  conclude_remarks(outcome);
  for (std::string& line : outcome.checks.warnings()) {
    // A gap that has made the run undecided is among the reasons already.
    const auto is_same = [&](const std::string& reason) {
      return reason == line || "warning: " + reason == line;
    };
    if (std::ranges::none_of(outcome.reasons, is_same)) outcome.reasons.push_back(std::move(line));
  }
  if (!scenario.expect.strict || outcome.verdict != RunVerdict::pass ||
      !scenario.expect.violates.empty())
    return;
  if (std::string objection = outcome.checks.strict_objection(); !objection.empty()) {
    outcome.verdict = RunVerdict::undecided;
    outcome.reasons.push_back(std::move(objection));
  }
}

}  // namespace lockstep::sim
