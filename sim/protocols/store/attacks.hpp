// How the store is attacked while its clients run transactions, watches and locks.
#pragma once

#include "sim/world/random_faults/attacks.hpp"

namespace lockstep::sim::store {

[[nodiscard]] Attacks attacks();

}  // namespace lockstep::sim::store
