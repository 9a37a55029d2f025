// Generates short scenarios with many faults on a small cluster, and continues them.
#pragma once

#include "sim/scenario/draft.hpp"
#include "sim/search/fuzz/draw.hpp"
#include "sim/search/guided/recipe.hpp"
#include "sim/world/protocol.hpp"

namespace lockstep::sim::guided {

// REQUIRES: a hosted protocol, and a recipe that is neither broad nor a walk.
[[nodiscard]] Draft draw_dense(const Protocol& protocol, const Recipe& recipe,
                               const Strategies& strategies, Budget budget);

// Ends a scenario of a hosted protocol, all of whose faults start before `until`, as a dense one.
[[nodiscard]] Draft finish_dense(const Protocol& protocol, const Recipe& recipe,
                                 const Strategies& strategies, Draft draft, Duration until,
                                 bool checks_liveness);

}  // namespace lockstep::sim::guided
