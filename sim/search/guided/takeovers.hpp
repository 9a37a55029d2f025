// In a takeover, the leader loses touch with one kind of machine and is replaced, but still reaches
// the other kinds. Only fencing then keeps it from doing harm.
#pragma once

#include "sim/search/guided/fault_writer.hpp"

namespace lockstep::sim::guided {

// Whether the protocol has a leader and several kinds of machine, and tolerates partitions.
[[nodiscard]] bool suits_takeovers(const Protocol& protocol);

// Returns the time at which the last one ends.
// REQUIRES: suits_takeovers.
[[nodiscard]] Duration add_takeovers(const FaultWriter& writer);

}  // namespace lockstep::sim::guided
