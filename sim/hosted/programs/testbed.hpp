// One run of unmodified servers: the workload and its faults, the final reads and the verdict.
#pragma once

#include "sim/hosted/programs/cluster.hpp"

namespace lockstep::sim::programs {

// Throws ScenarioError.
[[nodiscard]] Outcome run_testbed(const Scenario& scenario, Fabric& fabric,
                                  const RunOptions& options);

}  // namespace lockstep::sim::programs
