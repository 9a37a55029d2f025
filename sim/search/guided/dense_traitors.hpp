// Faulty nodes that act from the first message of a short run.
#pragma once

#include "sim/search/guided/recipe.hpp"
#include "sim/world/protocol.hpp"

namespace lockstep::sim::guided {

// Adds a fault or rounds to the sketch. REQUIRES: the sketch has culprits.
void add_dense_traitors(Sketch& sketch, const Protocol& protocol, const Strategies& strategies);

}  // namespace lockstep::sim::guided
