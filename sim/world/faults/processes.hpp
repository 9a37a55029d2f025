// What faults of several families do to processes. `who`: nodes.
#pragma once

#include "sim/world/faults/injector.hpp"
#include "sim/world/random_faults/stage.hpp"

namespace lockstep::sim {

// Those it hit: who is down already is not. `torn`: of the write under way a part is there.
EndpointSet crash(FaultInjector& faults, const EndpointSet& who, bool torn = false);
// Of those that a crash holds.
void restart_held(FaultInjector& faults, const Hold& hold);

// A crash as it is drawn for nodes that keep nothing on their disks.
[[nodiscard]] Json draw_bare_crash(Dice& dice, const Stage& stage);

}  // namespace lockstep::sim
