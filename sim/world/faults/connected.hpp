// Which nodes the current faults leave able to work together.
#pragma once

#include "sim/world/faults/injector.hpp"

namespace lockstep::sim {

// The largest group of these nodes that are up, are not paused and reach one another.
[[nodiscard]] EndpointSet largest_running_group(FaultInjector& faults, EndpointSet nodes);

}  // namespace lockstep::sim
