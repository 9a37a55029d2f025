// Divides a run into epochs. In each, a bare quorum works without the other nodes, and is often
// interrupted in the middle of a request. Nothing is repaired between two epochs, so each quorum
// depends on the few nodes that it shares with the previous one.
#pragma once

#include <string>

#include "sim/search/guided/fault_writer.hpp"

namespace lockstep::sim::guided {

// Returns the end of the last epoch. In a continued run, `witness` is the node that took the rare
// step, and usually belongs to the first quorum. Otherwise it is empty.
[[nodiscard]] Duration add_epochs(const FaultWriter& writer, Duration from,
                                  const std::string& witness);

}  // namespace lockstep::sim::guided
