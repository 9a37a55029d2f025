#include "sim/world/relapse.hpp"

#include <fmt/core.h>

#include <algorithm>

#include "core/text/to_text.hpp"
#include "sim/world/overdue.hpp"
#include "sim/world/stalls.hpp"

namespace lockstep::sim {

void note_final_stall(const Scenario& scenario, const std::vector<HistoryOperation>& history,
                      Instant ended, Recovery& recovery) {
  if (!recovery.recovered || recovery.outage_since) return;
  const Duration attempt = scenario.workload.attempt_timeout;
  // Most runs end soon after a success, and skip the search.
  const auto latest = std::find_if(history.rbegin(), history.rend(), [](const auto& operation) {
    return operation.outcome == HistoryOperation::Outcome::ok;
  });
  if (latest == history.rend() || ended - latest->returned <= attempt * 2) return;
  const Duration limit =
      std::max(attempt * 2, OverdueOperations(history, ended, attempt).patience());
  for (const Stall& stall : find_stalls(scenario, history, recovery.calm_since, ended, limit)) {
    if (!stall.verb.empty() || !stall.lasts) continue;
    recovery.outage_since = stall.from;
    recovery.outage_may_be_chance = true;  // judge_stalls() knows better
  }
}

void doubt_recovery_without_quorum(const Expect& expect, Outcome& outcome) {
  if (!expect.recovers_within) return;
  const char* const cause = "the run ends without a quorum";
  const char* const remedy = "restart or reconnect enough voters before it ends";
  outcome.checks.skipped("recovery", cause, remedy);
  outcome.verdict = RunVerdict::undecided;
  outcome.reasons.push_back(not_checked_text({"recovery"}, cause, remedy));
}

void judge_relapses(const Expect& expect, const Recovery& recovery, Instant ended,
                    std::vector<Violation>& violations, Outcome& outcome) {
  if (!expect.recovers_within || !recovery.recovered ||
      std::ranges::count(violations, "recovery", &Violation::rule) > 0)
    return;
  const Duration bound = *expect.recovers_within;
  if (const Recovery::Relapse longest = recovery.longest_relapse(ended); longest.length > bound) {
    violations.push_back(
        {"recovery",
         fmt::format("the cluster did not serve for {} from {}, after all faults "
                     "had started or ended; the limit is {}",
                     to_text(longest.length), to_text(longest.since), to_text(bound)),
         nobody, ended});
    return;
  }
  if (!recovery.outage_since) return;
  const Instant since = *recovery.outage_since;
  const std::string cause = "the run ends in an outage that began at " + to_text(since);
  const bool is_long = ended - since > bound;
  const std::string remedy = is_long ? "end all faults with 'heal'" : "make it longer";
  outcome.checks.skipped("recovery", cause, remedy);
  // A short outage that the last fault has hardly caused leaves the earlier recovery standing.
  if (!is_long && (recovery.outage_may_be_chance || since - *recovery.recovered > bound)) return;
  outcome.verdict = RunVerdict::undecided;
  outcome.reasons.push_back(not_checked_text({"recovery"}, cause, remedy));
}

}  // namespace lockstep::sim
