// The one instantiation of the simulator for all hosted protocols.
#pragma once

#include <memory>

#include "sim/world/outcome.hpp"

namespace lockstep::hosted {

// REQUIRES: the scenario's protocol is hosted.
sim::Outcome simulate(const sim::Scenario& scenario, sim::Fabric& fabric,
                      const sim::RunOptions& options);
std::unique_ptr<sim::EncodedMachine> make_encoded_machine(const sim::Scenario& scenario);
std::unique_ptr<sim::ReplayedCluster> make_replayed_cluster(const sim::Scenario& scenario);

}  // namespace lockstep::hosted
