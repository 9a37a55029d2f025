// The protocol `maelstrom`, whose nodes are unmodified Maelstrom programs.
#pragma once

#include "sim/world/protocol.hpp"

namespace lockstep::sim::maelstrom {

[[nodiscard]] Protocol maelstrom_protocol();

}  // namespace lockstep::sim::maelstrom
