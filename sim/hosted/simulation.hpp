// The one instantiation of the simulator for all hosted protocols.
#pragma once

#include "sim/world/outcome.hpp"

namespace lockstep::hosted {

// REQUIRES: the scenario's protocol is hosted.
sim::Outcome simulate(const sim::Scenario& scenario, sim::Fabric& fabric,
                      const sim::RunOptions& options);

}  // namespace lockstep::hosted
