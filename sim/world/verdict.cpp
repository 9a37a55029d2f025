#include "sim/world/verdict.hpp"

#include <algorithm>
#include <cmath>

#include "sim/check/judging/send_times.hpp"
#include "sim/scenario/formats.hpp"
#include "sim/world/model_checks.hpp"
#include "sim/world/never_seen_text.hpp"
#include "sim/world/overdue.hpp"
#include "sim/world/served.hpp"
#include "sim/world/workload/window.hpp"

namespace lockstep::sim {

void judge_recovery(const Expect& expect, const Recovery& recovery, Instant now,
                    std::vector<Violation>& violations, Outcome& outcome) {
  if (!expect.recovers_within) return;
  const Duration bound = *expect.recovers_within, waited = recovery.waited(now);
  if (waited > bound) {
    const Instant since =
        recovery.waited_before > bound ? recovery.waited_before_since : recovery.owed_since();
    violations.push_back(
        {"recovery",
         "no progress within " + to_text(bound) + " of " + to_text(since) +
             (since < recovery.calm_since ? ""  // before the final phase of a service
              : since == recovery.calm_since
                  ? ", when the last fault started or ended"
                  : ", the time of the first client request after the last fault started or "
                    "ended at " +
                        to_text(recovery.calm_since)),
         nobody, now});
  } else if (!recovery.recovered) {
    outcome.verdict = RunVerdict::undecided;
    const std::string cause = "the run ends " + to_text(waited) +
                              " after the last fault, before the recovery deadline (" +
                              to_text(bound) + ")";
    outcome.reasons.push_back(cause + "; make it longer");
    outcome.checks.skipped("recovery", cause, "make it longer");
  }
}

Violation unsteady(const Expect& expect, NodeId leader, Instant calm_since, Instant now) {
  return {"steady leader",
          "n" + std::to_string(leader.value()) + " was elected later than " +
              to_text(*expect.recovers_within) + " after " + to_text(calm_since) +
              ", when the last fault started or ended, although no election was requested",
          leader, now};
}

void judge_history(const Expect& expect, const std::vector<HistoryOperation>& history, Instant now,
                   std::vector<Violation>& violations, Outcome& outcome,
                   std::uint64_t search_steps) {
  if (history.empty() || !expect.linearizable.value_or(true)) return;
  const std::vector<judging::SendTime> delayed = judging::pipeline_send_times(history);
  judging::JudgedHistory judged{.models = {"linearizable"}};
  // Most runs need no copy.
  if (!delayed.empty() || judging::HistoryKeeper::is_waiting()) judged.operations = history;
  judging::start_when_sent(judged.operations, delayed);
  const judging::ModelVerdict verdict = judging::judge_linearizable_registers(
      delayed.empty() ? history : judged.operations, search_steps);
  report_models({&verdict, 1}, now, violations, outcome);
  judging::HistoryKeeper::offer(std::move(judged));
}

void settle_verdict(const Expect& expect, const std::vector<Violation>& violations,
                    const std::set<std::string>& witnesses, Outcome& outcome,
                    const std::set<std::string, std::less<>>& unknowable) {
  // Where a broken rule is expected, what else breaks in its wake is told but does not count.
  const bool expected_seen =
      std::any_of(violations.begin(), violations.end(),
                  [&](const Violation& v) { return v.rule == expect.violates; });
  bool excused = expected_seen;
  if (expected_seen) {
    outcome.verdict = RunVerdict::pass;
    outcome.reasons.clear();
  }
  for (const Violation& violation : violations) {
    const auto& allowed = expect.may_violate;
    excused = excused || std::count(allowed.begin(), allowed.end(), violation.rule) > 0;
    if (excused && !is_of_claim(violation.rule)) continue;
    outcome.verdict = RunVerdict::violated;
    outcome.reasons.push_back(violation.rule + ": " + violation.text);
  }
  if (!expect.violates.empty() && !expected_seen && outcome.verdict == RunVerdict::pass) {
    outcome.verdict = RunVerdict::violated;
    outcome.reasons.push_back("expected a violation of " + expect.violates + ", and found none");
  }
  for (const std::string& witness : expect.sometimes) {
    if (witnesses.contains(witness)) continue;
    if (unknowable.contains(witness)) {
      outcome.checks.skipped("expect.sometimes " + witness, not_observable_reason,
                             not_observable_remedy);
      continue;
    }
    if (outcome.verdict == RunVerdict::pass) outcome.verdict = RunVerdict::violated;
    outcome.reasons.push_back(never_seen_text(witness));
  }
}

void judge_message_account(Outcome& outcome) {
  const std::string text = outcome.messages ? outcome.messages->discrepancy() : "";
  if (text.empty()) return;
  outcome.verdict = RunVerdict::violated;
  // It comes first, because it may have caused the other violations.
  outcome.violations.insert(outcome.violations.begin(),
                            {"internal check", text, nobody, outcome.ended});
  outcome.reasons.insert(outcome.reasons.begin(), "internal check: " + text);
}

double recovery_ms(const Recovery& recovery) {
  if (!recovery.recovered || recovery.outage_since) return std::nan("");
  // A fault that changed nothing at first may still have caused an outage.
  const bool was_unaffected = recovery.recovered == recovery.calm_since && recovery.resumed;
  return (*(was_unaffected ? recovery.resumed : recovery.recovered) - recovery.calm_since)
      .milliseconds();
}

void name_instants(const Scenario& scenario, Outcome& outcome) {
  if (scenario.format == nullptr) return;
  for (const FigureSpec& own : scenario.format->figures) {
    if (!own.same_as.empty()) outcome.figures.emplace_back(own.same_as, outcome.figure(own.name));
  }
}

// The waits of the operations that timed out after the last success of their client or their kind.
static void add_final_timeouts(const std::vector<HistoryOperation>& history,
                               const Workload& workload, std::vector<std::int64_t>& waits) {
  std::set<NodeId> served;
  std::set<std::string_view> verbs;
  for (auto one = history.rbegin(); one != history.rend(); ++one) {
    if (one->outcome == HistoryOperation::Outcome::ok) {
      served.insert(one->client);
      verbs.insert(one->verb);
    }
    if (is_pending(*one) || (served.contains(one->client) && verbs.contains(one->verb))) continue;
    if (const Duration wait = one->returned - one->invoked; wait >= workload.attempt_timeout)
      waits.push_back(wait.ns());
  }
}

void add_client_figures(const Workload& workload, const std::vector<HistoryOperation>& history,
                        Instant ended, std::optional<Instant> down_since, Outcome& outcome) {
  const auto add = [&](const char* name, double value) {
    outcome.figures.emplace_back(name, value);
  };
  const OverdueOperations overdue(history, ended, workload.attempt_timeout, down_since.has_value());
  std::vector<std::int64_t> successes, waits;
  successes.reserve(history.size());
  double failed = 0;
  for (const HistoryOperation& operation : history) {
    if (operation.outcome == HistoryOperation::Outcome::ok)
      successes.push_back((operation.returned - operation.invoked).ns());
    if (operation.outcome == HistoryOperation::Outcome::failed) ++failed;
    if (overdue.contains(operation)) waits.push_back((ended - operation.invoked).ns());
  }
  if (successes.size() < history.size()) add_final_timeouts(history, workload, waits);
  const auto ok = static_cast<double>(successes.size());
  add("operations_ok", ok);
  add("operations_failed", failed);
  add("operations_unknown", static_cast<double>(history.size()) - ok - failed);
  add("throughput_per_s", ok / std::max(1e-9, ended.since_start().seconds()));
  const Latencies latencies(std::move(successes), std::move(waits));
  latencies.add_quantile("latency_p50_ms", 0.5, outcome);
  latencies.add_quantile("latency_p90_ms", 0.9, outcome);
  latencies.add_quantile("latency_p99_ms", 0.99, outcome);
  latencies.add_quantile("latency_max_ms", 1, outcome);
  const Served served = served_share(history, ended, overdue, down_since);
  add("availability", served.time);
  add("success_share", served.operations);
  latencies.add_quantile("latency_p999_ms", 0.999, outcome);
  add_window_figures(workload, history, ended, overdue, outcome);
}

void add_client_figures(const std::vector<HistoryOperation>& history, Instant ended,
                        Figures& figures) {
  Outcome outcome;
  add_client_figures(Workload(), history, ended, std::nullopt, outcome);
  figures.insert(figures.end(), outcome.figures.begin(), outcome.figures.end());
}

}  // namespace lockstep::sim
