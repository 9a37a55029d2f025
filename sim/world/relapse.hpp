// A cluster that serves once after the last fault, and then stops, has not recovered.
#pragma once

#include <vector>

#include "sim/world/outcome.hpp"
#include "sim/world/recovery.hpp"

namespace lockstep::sim {

// Clients also notice outages of which the protocol's timeline knows nothing. Records a stall of
// all operations, of one kind or of one key as an open outage, if it lasts to the end. Call this
// after Recovery::finished().
void note_final_stall(const Scenario& scenario, const std::vector<HistoryOperation>& history,
                      Instant ended, Instant last_loss, Recovery& recovery);

// Applies `expect.recovers_within` to the outages that followed the first recovery. Call this after
// judge_recovery() and judge_stalls().
void judge_relapses(const Expect& expect, const Recovery& recovery, Instant ended,
                    std::vector<Violation>& violations, Outcome& outcome);

// For a protocol that promises to recover only with a quorum, in a run that ends without one.
void doubt_recovery_without_quorum(const Expect& expect, Outcome& outcome);

}  // namespace lockstep::sim
