#include "sim/world/evidence.hpp"

#include <fmt/core.h>

#include <algorithm>

#include "sim/check/judging/evidence.hpp"
#include "sim/scenario/rounds.hpp"
#include "sim/world/fabric/fabric.hpp"
#include "sim/world/idle_remarks.hpp"
#include "sim/world/model_checks.hpp"

namespace lockstep::sim {
namespace {

std::string count_with_noun(std::uint64_t count, const char* noun) {
  return fmt::format("{} {}{}", count, noun, count == 1 ? "" : "s");
}

bool has_own_assertions(const Scenario& scenario) {
  const RunClaims& claims = scenario.expect.claims;
  return !scenario.expect.violates.empty() || !claims.figures.empty() || !claims.messages.empty() ||
         !claims.states.empty() || !claims.answers.empty() || !scenario.sweep.claims.empty();
}

// Whether the fault is a request, ends other faults, or only adds a small delay.
bool is_mild(const Scenario& scenario, const FaultAction& action) {
  const Workload& load = scenario.workload;
  const Duration small = std::min(load.attempt_timeout, scenario.duration) / 10;
  if (const auto* throttle = std::get_if<Throttle>(&action)) {
    const std::uint64_t message_bytes = std::uint64_t{load.value_bytes} + 200;
    return throttle->bandwidth > 0 &&
           transmission_time(message_bytes * std::max(load.clients, scenario.nodes),
                             throttle->bandwidth) <= small;
  }
  if (const auto* link = std::get_if<SlowLink>(&action)) return link->by <= small;
  if (const auto* disk = std::get_if<SlowDisk>(&action)) return disk->latency <= small;
  return std::holds_alternative<Tell>(action) || std::holds_alternative<Heal>(action) ||
         std::holds_alternative<Restart>(action) || std::holds_alternative<Resume>(action);
}

bool may_prevent_progress(const Scenario& scenario) {
  const auto is_harmless = [&](const Fault& fault) { return is_mild(scenario, fault.action); };
  const auto& schedule = scenario.byzantine;
  return !std::all_of(scenario.faults.begin(), scenario.faults.end(), is_harmless) ||
         !scenario.down.empty() || !scenario.network.loss.never() ||
         (schedule &&
          (!schedule->rounds.empty() || !schedule->twins.empty() || schedule->adversary));
}

// A Twins search is about agreement, whatever else it asserts.
bool needs_decisions(const Scenario& scenario) {
  return !has_own_assertions(scenario) || scenario.sweep.twins;
}

void apply_gap(const Scenario& scenario, const std::string& gap, Outcome& outcome) {
  if (gap.empty() || outcome.verdict != RunVerdict::pass || !outcome.violations.empty()) return;
  if (evidence_of(outcome).steps > 0 && may_prevent_progress(scenario)) return;
  outcome.verdict = RunVerdict::undecided;
  outcome.reasons.insert(outcome.reasons.begin(), gap);
}

// Overload violates no invariant, but the metrics of such a window are easy to misread.
void warn_about_window(Outcome& outcome) {
  const auto ok = outcome.find_figure("window_operations_ok");
  if (!ok || outcome.verdict != RunVerdict::pass) return;
  const double not_ok = outcome.figure("window_operations_not_ok");
  if (*ok == 0) {
    outcome.remarks.add(incomplete_window,
                        "no operation succeeded in the measured window; lower the load, or raise "
                        "workload.timeout, workload.warm_up or the duration",
                        "all operations");
  } else if (is_incomplete_window(*ok, not_ok)) {
    outcome.remarks.add(
        incomplete_window,
        fmt::format("{:.0f} of {:.0f} operations in the measured window did not succeed, and the "
                    "latencies leave them out; lower the load or raise workload.timeout",
                    not_ok, *ok + not_ok),
        "some operations");
  }
}

}  // namespace

CheckEvidence& CheckEvidence::operator+=(const CheckEvidence& more) {
  steps += more.steps;
  if (more.operations) operations = operations.value_or(0) + *more.operations;
  if (more.decisions) decisions = decisions.value_or(0) + *more.decisions;
  return *this;
}

std::string CheckEvidence::text() const {
  std::string line = count_with_noun(steps, "node step");
  if (operations) line += ", " + count_with_noun(*operations, "operation");
  if (decisions) line += ", " + count_with_noun(*decisions, "decision");
  return line;
}

Json CheckEvidence::json() const {
  Json counts{{"steps", steps}};
  if (operations) counts["operations"] = *operations;
  if (decisions) counts["decisions"] = *decisions;
  return counts;
}

CheckEvidence CheckEvidence::from_json(const Json& json) {
  CheckEvidence evidence{json.at("steps").get<std::uint64_t>()};
  if (json.contains("operations")) evidence.operations = json["operations"].get<std::uint64_t>();
  if (json.contains("decisions")) evidence.decisions = json["decisions"].get<std::uint64_t>();
  return evidence;
}

std::string CheckEvidence::gap() const {
  // Of lockstepd's steps, only those with a notice are seen.
  if (steps == 0 && operations.value_or(0) == 0)
    return "no node took a step, so no invariant was checked; remove a node from 'down'";
  if (decisions == 0U)
    return not_checked_text({"agreement"}, no_decision_reason, no_decision_remedy);
  if (operations == 0U)
    return "no operation succeeded, so no response was checked; make the run longer or its faults "
           "milder";
  return {};
}

std::string CheckEvidence::gap(const Scenario& scenario) const {
  CheckEvidence needed = *this;
  const bool asserts = has_own_assertions(scenario);
  const Expect& expect = scenario.expect;
  const bool asks_for_linearizability = expect.linearizable.value_or(
      expect.consistency == "linearizable" && scenario.workload.clients > 0);
  if (operations == 0U && (asserts || !asks_for_linearizability)) needed.operations.reset();
  if (!needs_decisions(scenario)) needed.decisions.reset();
  return needed.gap();
}

CheckEvidence evidence_of(const Outcome& outcome) {
  CheckEvidence evidence{.steps = outcome.steps - outcome.client_steps,
                         .decisions = outcome.decisions};
  if (const auto ok = outcome.find_figure("operations_ok"); ok && *ok >= 0)
    evidence.operations = static_cast<std::uint64_t>(*ok);
  return evidence;
}

bool list_linearizability(bool any_succeeded, bool has_read, bool has_write, CheckList& checks) {
  const std::string rule = "linearizability";
  if (!any_succeeded || !has_read || !has_write) {
    using Kind = judging::EvidenceGap::Kind;
    const Kind missing = has_read ? Kind::no_write : Kind::no_read;
    const judging::EvidenceGap gap{any_succeeded ? missing : Kind::no_success};
    skip_check(rule, gap, checks);
  } else {
    checks.judged(rule);
  }
  return checks.is_judged(rule);
}

bool excuses_lack_of_progress(const Scenario& scenario) {
  return has_own_assertions(scenario) || may_prevent_progress(scenario);
}

void judge_evidence(const Scenario& scenario, Outcome& outcome) {
  apply_gap(scenario, evidence_of(outcome).gap(scenario), outcome);
  warn_about_window(outcome);
}

void judge_missing_decisions(const Scenario& scenario, const std::string& gap, Outcome& outcome) {
  if (needs_decisions(scenario)) apply_gap(scenario, gap, outcome);
}

}  // namespace lockstep::sim
