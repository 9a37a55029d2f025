// Which of its released records a node's disk has deleted when the node restarts.
#pragma once

namespace lockstep::sim {

struct Scenario;

// True for a built-in protocol, whose disk deletes segments of eight records. Its logs are long, so
// a segment ends at varying distances from a snapshot. A user's protocol may write only a few
// records, so its disk deletes a random prefix.
[[nodiscard]] bool deletes_whole_segments(const Scenario& scenario);

}  // namespace lockstep::sim
