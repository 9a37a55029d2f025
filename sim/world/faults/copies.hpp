// Faults that hit one copy of a twinned node. Scenarios call the second copy of n1 "n1'".
#pragma once

#include <string>
#include <vector>

#include "sim/world/faults/injector.hpp"

namespace lockstep::sim {

[[nodiscard]] std::string name_of(Instance instance);

// These do nothing if there is no such copy. A wipe leaves the copy down.
void crash_instance(FaultInjector& faults, Instance instance, bool torn = false);
void wipe_instance(FaultInjector& faults, Instance instance);
void restart_instance(FaultInjector& faults, Instance instance);
void request_of_copy(FaultInjector& faults, NodeId node, const std::string& verb);

void strike_copies(const Fault& fault, FaultInjector& faults);

}  // namespace lockstep::sim
