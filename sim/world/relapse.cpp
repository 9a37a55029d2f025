#include "sim/world/relapse.hpp"

#include <fmt/core.h>

#include <algorithm>
#include <map>
#include <optional>
#include <string_view>

#include "core/text/to_text.hpp"
#include "sim/world/overdue.hpp"
#include "sim/world/stalls.hpp"
#include "sim/world/unanswered.hpp"

namespace lockstep::sim {

// The start of the earliest stall of one key that lasts to the end, as when a shard is lost.
static std::optional<Instant> final_stall_of_key(const Scenario& scenario,
                                                 const std::vector<HistoryOperation>& history,
                                                 const OverdueOperations& overdue, Instant since) {
  constexpr int least_unanswered = 3;
  struct Key {
    bool is_served = false;
    int unanswered = 0;
  };
  std::map<std::string_view, Key> keys;
  std::optional<Instant> start;
  for (auto one = history.rbegin(); one != history.rend() && one->invoked >= since; ++one) {
    if (one->key.empty()) continue;
    Key& key = keys[one->key];
    key.is_served = key.is_served || has_succeeded(*one);
    if (key.is_served || may_fail(scenario, *one)) continue;
    const bool is_unanswered =
        is_pending(*one) ? overdue.contains(*one)
                         : one->returned - one->invoked >= scenario.workload.attempt_timeout;
    if (is_unanswered && ++key.unanswered >= least_unanswered) start = one->invoked;
  }
  return start;
}

void note_final_stall(const Scenario& scenario, const std::vector<HistoryOperation>& history,
                      Instant ended, Instant last_loss, Recovery& recovery) {
  if (!recovery.recovered) return;
  const Duration attempt = scenario.workload.attempt_timeout;
  // Most runs leave no operation unanswered for long, and skip the search.
  if (std::ranges::none_of(history, [&](const HistoryOperation& one) {
        return !has_succeeded(one) && one.invoked >= recovery.calm_since &&
               ended - one.invoked > attempt * 2;
      }))
    return;
  const auto note = [&](Instant since) {
    if (!recovery.outage_since)
      recovery.outage_may_be_chance = true;  // judge_stalls() knows better
    recovery.outage_since = std::min(since, recovery.outage_since.value_or(since));
  };
  const OverdueOperations overdue(history, ended, attempt);
  const Duration limit = std::max(attempt * 2, overdue.patience());
  for (const Stall& stall : find_stalls(scenario, history, recovery.calm_since, ended, limit)) {
    if (stall.lasts && stall.is_systematic) note(stall.from);
  }
  const auto of_key =
      final_stall_of_key(scenario, history, overdue, std::max(recovery.calm_since, last_loss));
  if (of_key && ended - *of_key > attempt * 2) note(*of_key);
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
