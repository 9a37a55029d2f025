// Checks the history of the workload `kafka`.
#pragma once

#include "sim/maelstrom/workload.hpp"

namespace lockstep::sim::maelstrom {

// A poll may return nothing, for example after a stale read from seq-kv. A message counts as lost
// when this many final polls in a row have not returned it.
inline constexpr int final_poll_attempts = 20;

// REQUIRES: all successful replies are well-formed, and no message is sent twice to one key.
void check_logs(const History& history, Findings& findings);

}  // namespace lockstep::sim::maelstrom
