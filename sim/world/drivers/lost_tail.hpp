// Carries out the fault lose_tail on a node's simulated disk.
#pragma once

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <vector>

#include "sim/world/faults/conditions.hpp"
#include "sim/world/faults/faultable.hpp"
#include "sim/world/hooks.hpp"
#include "sim/world/step/checked_step.hpp"
#include "sim/world/step/run_state.hpp"

namespace lockstep::sim {

// `records_of(n)` returns the durable records of a node, and none if its disk is damaged.
template <class P>
FaultableSimulation::LostTail lose_tail_of(std::uint32_t n, const DiskFault& fault,
                                           const RunState& run, CheckedStep<P>& step,
                                           [[maybe_unused]] const auto& records_of) {
  FaultableSimulation::LostTail lost{.records = fault.records};
  if constexpr (provides::replicated_tail<P>) {
    lost.only_replicated = !fault.unreplicated;
    if (lost.only_replicated) {
      std::vector<decltype(records_of(n))> others(run.endpoints.nodes);
      for (std::uint32_t other = 0; other < run.endpoints.nodes; ++other) {
        if (other != n && !run.faults.is(other, condition::altered_disk))
          others[other] = records_of(other);
      }
      lost.records = std::min(lost.records, P::replicated_tail(records_of(n), others));
    }
  }
  lost.records = step.nodes[n].disk.lose_tail(lost.records);
  if (lost.records > 0) step.nodes[n].last_obsolete_message = run.last_message;
  return lost;
}

}  // namespace lockstep::sim
