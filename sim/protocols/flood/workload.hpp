// Turns a scenario's workload into files, orders and rogue peers, as if the scenario had listed
// them. The result depends only on the scenario and its seed, so real nodes get the same.
//
// Owners, misbehaving peers, arrivals and requesting peers each have their own random stream. A
// sweep over the share of liars therefore keeps the files in their places.
#pragma once

#include "sim/protocols/flood/format.hpp"

namespace lockstep::sim {

// Both do nothing without a workload.
void add_workload_rogues(const Scenario& scenario, FloodSettings& settings);
void add_workload_requests(const Scenario& scenario, FloodSetup& setup);

}  // namespace lockstep::sim
