// Puts a scenario under the limits that its protocol declares, such as "at most one node is down".
#pragma once

#include "sim/scenario/draft.hpp"
#include "sim/scenario/formats.hpp"

namespace lockstep::sim {

// Adds each declared limit that the scenario's key `limits` lacks, so that a run enforces it, and
// removes what a run cannot correct: nodes of `down`, and Byzantine rounds of a node that never
// fails. A second call changes nothing. REQUIRES: the scenario is valid without its limits.
void add_declared_limits(Json& settings, const DraftFaults& faults, const ProtocolFormat& format);
[[nodiscard]] Json with_declared_limits(Json scenario, const ProtocolFormat& format);

}  // namespace lockstep::sim
