// How the three machines of a node are attacked together.
#pragma once

#include "sim/world/random_faults/attacks.hpp"

namespace lockstep::sim::one_leader {

[[nodiscard]] Attacks attacks();

}  // namespace lockstep::sim::one_leader
