// Faults that hit one copy of a twinned node. Scenarios call the second copy of n1 "n1'".
#pragma once

#include <string>
#include <vector>

#include "sim/faults/injector.hpp"

namespace lockstep::sim {

[[nodiscard]] std::string name_of(Instance instance);

// These do nothing if there is no such copy. A wipe leaves the copy down.
void crash_instance(FaultInjector& faults, Instance instance, bool torn = false);
void wipe_instance(FaultInjector& faults, Instance instance);
void restart_instance(FaultInjector& faults, Instance instance);
void request_of_copy(FaultInjector& faults, NodeId node, const std::string& verb);

// The nodes whose second copies the action names.
[[nodiscard]] std::vector<NodeId> copies_named(const FaultAction& action);
[[nodiscard]] bool can_hit_copies(const FaultAction& action);
void strike_copies(const Fault& fault, FaultInjector& faults);

}  // namespace lockstep::sim
