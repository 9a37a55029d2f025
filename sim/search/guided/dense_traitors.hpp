// Faulty nodes that act from the first message of a short run.
#pragma once

#include <string>

#include "sim/search/guided/recipe.hpp"
#include "sim/world/protocol.hpp"
#include "sim/world/random_faults/draft_sketch.hpp"

namespace lockstep::sim::guided {

// Adds a fault or rounds to the sketch. REQUIRES: the sketch has culprits.
void add_dense_traitors(DraftSketch& sketch, const Protocol& protocol,
                        const Strategies& strategies);

// A traitor's strategy that changes one field in one phase for all receivers. The rest of its
// messages stays plausible, so only the check of that field can expose it.
[[nodiscard]] Json draw_single_lie(Sketch& sketch, const std::string& phase);

}  // namespace lockstep::sim::guided
