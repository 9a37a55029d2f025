// Applies `expect.ignore` to the result of a run.
#pragma once

#include <vector>

#include "sim/world/outcome.hpp"

namespace lockstep::sim {

// Call this before settle_verdict().
void drop_ignored(const Scenario& scenario, std::vector<Violation>& violations);
// Names the ignored rules. Call this when the outcome has its other reasons.
void note_ignored(const Scenario& scenario, Outcome& outcome);

}  // namespace lockstep::sim
