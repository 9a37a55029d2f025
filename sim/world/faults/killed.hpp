// The fault `kill` of whole programs: the processes end, but the machine stays up.
#pragma once

#include "sim/scenario/fault_spec.hpp"

namespace lockstep::sim {

// The spec of a Tell whose verb is `kill_verb`. It is not among fault_specs().
extern const FaultSpec kill_spec;

namespace condition {
extern const Condition killed;
}

}  // namespace lockstep::sim
