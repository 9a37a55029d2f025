// A crowd is a group of operations on one key or element that follow each other faster than the
// nodes can exchange them. It serves the services that probes.hpp does not: those with a weak
// model, sets, counters and transactions.
#pragma once

#include "sim/search/guided/fault_writer.hpp"

namespace lockstep::sim::guided {

[[nodiscard]] bool accepts_crowds(const hosted::Description& description);
// Whether a crowd can also do without clients, because final reads judge the service.
[[nodiscard]] bool accepts_waves(const hosted::Description& description);

// Adds the operations, and slows down links between the nodes. Returns the end of both.
// REQUIRES: accepts_crowds.
[[nodiscard]] Duration add_crowd(const FaultWriter& writer, Duration from);

}  // namespace lockstep::sim::guided
