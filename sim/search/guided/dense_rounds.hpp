// Message loss that is tied to the rounds and phases which a Byzantine protocol declares.
#pragma once

#include "sim/world/protocol.hpp"

namespace lockstep::sim::guided {

// In some phases of the first rounds, one node hears nobody or nobody hears it. The nodes then
// leave a round with different knowledge. Does nothing if the protocol does not tolerate that.
void add_round_drops(Sketch& sketch, const Protocol& protocol);

}  // namespace lockstep::sim::guided
