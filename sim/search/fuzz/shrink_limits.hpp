// Keeps shrinking within the assumptions that a protocol declares. Outside of them, a correct
// protocol may violate the same invariant, and the small scenario would not show the bug.
#pragma once

#include "sim/search/fuzz/shrink_edits.hpp"

namespace lockstep::sim {

// Removes the candidates that go further than `original` beyond the declared number of nodes, kinds
// of faults, order of messages or example values.
void keep_declared(Candidates& candidates, const Json& original);

}  // namespace lockstep::sim
