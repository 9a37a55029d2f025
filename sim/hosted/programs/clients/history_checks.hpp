// Judges the history of a run: lost, unwritten and duplicate values, consistency, recovery, and
// whether enough has reached the servers and succeeded for a pass to mean something.
#pragma once

#include <cstddef>
#include <deque>
#include <vector>

#include "sim/hosted/programs/clients/carrier.hpp"
#include "sim/hosted/programs/clients/final_phase.hpp"
#include "sim/world/outcome.hpp"

namespace lockstep::sim::programs {

struct ClientHistory {
  const std::vector<HistoryOperation>& operations;  // each begins when it was sent
  const std::vector<HistoryOperation>& as_queued;
  std::size_t first_final;                // of the last round
  const std::deque<FinalPhase>& endings;  // of all rounds
  Instant healthy_since, ended;
};

// Lists those of client_rules() that apply in `outcome.checks`, and may make the verdict undecided.
void judge_client_history(const ClientContext& context, const ClientHistory& history,
                          std::uint64_t search_steps, std::vector<Violation>& violations,
                          Outcome& outcome);

}  // namespace lockstep::sim::programs
