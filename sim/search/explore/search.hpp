// The traversal of a model's states: breadth first on several threads, or depth first on one.
#pragma once

#include "sim/search/explore/explore.hpp"

namespace lockstep::sim::explore {

// Fills in the counts, the findings and the reason for stopping. `prefix` leads to `start`.
void search(Model& model, const State& start, const std::vector<Move>& prefix,
            const Options& options, Report& report);

}  // namespace lockstep::sim::explore
