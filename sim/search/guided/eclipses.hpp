// In an eclipse, a few nodes of a Byzantine protocol, usually with the leader among them, are out
// of touch for one round. A series of eclipses leaves certificates that only their makers know,
// and so grows the rival branches that a chain's rules of voting and commitment must survive.
#pragma once

#include "sim/search/guided/fault_writer.hpp"

namespace lockstep::sim::guided {

// False in a tiny cluster, and if the first successful round ends the protocol's work.
// REQUIRES: a Byzantine protocol.
[[nodiscard]] bool suits_eclipses(const Stage& stage);

// Writes the scenario's rounds, and returns the time by which they have probably passed.
// REQUIRES: suits_eclipses, tolerates_round_drops, and at least one phase.
[[nodiscard]] Duration add_eclipses(const FaultWriter& writer, const Names& phases);

}  // namespace lockstep::sim::guided
