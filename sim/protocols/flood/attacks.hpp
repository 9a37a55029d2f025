// How the fuzzer attacks this protocol, and what it owes then.
#pragma once

#include "sim/world/random_faults/attacks.hpp"

namespace lockstep::sim {

[[nodiscard]] Attacks flood_attacks();

}  // namespace lockstep::sim
