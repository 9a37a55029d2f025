// The parts of the fault `kill` that other faults of servers use too. They are in processes.cpp.
#pragma once

#include "sim/world/faults/injector.hpp"

namespace lockstep::sim {

// Keeps the node's server from starting until a restart.
void hold_server(FaultInjector& faults, std::uint32_t node);
Hold kill_processes(const Fault& fault, FaultInjector& faults, const std::vector<EndpointSet>& who);

}  // namespace lockstep::sim
