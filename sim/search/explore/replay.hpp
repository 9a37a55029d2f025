// Runs a scenario that has a `schedule`. The simulator takes each step with its own machines and
// its own checker, so a replay confirms a finding independently of the search's copies.
#pragma once

#include "sim/world/outcome.hpp"

namespace lockstep::sim::explore {

// The verdict is `undecided` if the protocol no longer allows one of the steps.
[[nodiscard]] Outcome run_schedule(const Scenario& scenario, const RunOptions& options = {});

}  // namespace lockstep::sim::explore
