// Tells a campaign about the start-up, the crash points and the coverage conditions of a run of
// unmodified servers.
#pragma once

#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <vector>

#include "sim/hosted/step_observer.hpp"

namespace lockstep::hosted {

// For sim::RunOptions::observers.
class PhaseObserver final : public StepObserver {
 public:
  void stepped(Instant /*now*/, NodeId /*node*/, const Machine& /*machine*/, const Event& /*event*/,
               const Effects& /*effects*/) override {}

  Duration start_up;  // its length
  // Intercepted system calls, which stand for processor time but are the same in every run.
  std::uint64_t calls_in_start_up = 0, later_calls = 0;
  // The times of each node's crash points, up to the first one that a fault has waited for.
  std::map<NodeId, std::vector<Instant>> crash_points;
  std::uint64_t awaited_points = 0;  // that were reached
  // Those of the same node afterwards, until an operation succeeds or the faults end.
  std::uint64_t points_in_recovery = 0;
  std::set<std::string> conditions;  // that the programs have declared, whether met or not
};

}  // namespace lockstep::hosted
