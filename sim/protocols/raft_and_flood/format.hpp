// The scenario format of Raft and the flooding search side by side: config and setup have a part
// for each, and the words of both may stand in faults, workload and claims.
#pragma once

#include "sim/protocols/sides.hpp"
#include "sim/scenario/formats.hpp"
#include "sim/scenario/scenario.hpp"

namespace lockstep::sim {

[[nodiscard]] ProtocolFormat raft_and_flood_format();

}  // namespace lockstep::sim
