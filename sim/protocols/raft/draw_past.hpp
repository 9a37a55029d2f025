// Logs, terms and votes as a cluster that elected some leaders may have left behind.
#pragma once

#include <cstdint>

#include "sim/scenario/document.hpp"
#include "sim/world/random_faults/dice.hpp"

namespace lockstep::sim {

// As the scenario's `setup`.
[[nodiscard]] Json draw_raft_past(Dice& dice, std::uint32_t nodes);

}  // namespace lockstep::sim
