// How many groups are attacked, and what they owe.
#pragma once

#include "sim/world/random_faults/attacks.hpp"

namespace lockstep::sim::sharded {

[[nodiscard]] Attacks attacks();

}  // namespace lockstep::sim::sharded
