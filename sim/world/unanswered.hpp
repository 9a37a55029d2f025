// Operations that fail although no fault explains it, while others succeed. Such failures make no
// stall (stalls.hpp). docs/reference/verdicts.md states the rules.
#pragma once

#include <vector>

#include "sim/world/stalls.hpp"

namespace lockstep::sim {

[[nodiscard]] inline bool has_succeeded(const HistoryOperation& operation) {
  return operation.outcome == HistoryOperation::Outcome::ok;
}

[[nodiscard]] inline bool is_still_open(const HistoryOperation& operation) {
  return operation.outcome == HistoryOperation::Outcome::unknown && operation.reason.empty();
}

// The scenario asserts the answer, or no server would ever accept the request.
[[nodiscard]] bool may_fail(const Scenario& scenario, const HistoryOperation& operation);

// In a run without faults and message loss, warns if operations timed out or most of them failed.
void remark_on_failed_operations(const Scenario& scenario,
                                 const std::vector<HistoryOperation>& history,
                                 const FinalConditions& conditions, Remarks& remarks);

// Whether a recent operation got no answer, although earlier and later ones were answered quickly.
// A run then goes on, so that judge_unanswered() has evidence. REQUIRES: as for that function.
[[nodiscard]] bool may_ignore_operations(const Scenario& scenario,
                                         const std::vector<HistoryOperation>& history,
                                         Instant calm_since, Instant now);

// Operations that keep timing out after the last fault, while all others succeed quickly, violate
// "recovery" or get a warning. REQUIRES: the scenario sets `expect.recovers_within`.
void judge_unanswered(const Scenario& scenario, const std::vector<HistoryOperation>& history,
                      const FinalConditions& conditions, std::vector<Violation>& violations,
                      Remarks& remarks);

}  // namespace lockstep::sim
