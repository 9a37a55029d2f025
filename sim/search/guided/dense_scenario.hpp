// Generates short scenarios with many faults on a small cluster, and continues them.
#pragma once

#include "sim/search/fuzz/draw.hpp"
#include "sim/search/guided/recipe.hpp"
#include "sim/world/protocol.hpp"

namespace lockstep::sim::guided {

// REQUIRES: a hosted protocol, and a recipe that is not broad.
[[nodiscard]] Json draw_dense(const Protocol& protocol, const Recipe& recipe,
                              const Strategies& strategies, Budget budget);

}  // namespace lockstep::sim::guided
