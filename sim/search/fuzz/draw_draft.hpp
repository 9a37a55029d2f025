// The generators of draw.hpp and draw_rounds.hpp for drafts. The installed functions of those
// headers are adapters, which write the result.
#pragma once

#include <cstdint>

#include "sim/search/fuzz/draw.hpp"
#include "sim/world/random_faults/draft_sketch.hpp"

namespace lockstep::sim {

void draft_expectations(DraftSketch& sketch, const Attacks& attacks);
[[nodiscard]] Draft in_reading_order(Draft draft);
[[nodiscard]] Draft draft_scenario_for(const Protocol& protocol, std::uint64_t seed, Budget budget);
[[nodiscard]] Draft draft_by_any_method(const Protocol& protocol, std::uint64_t seed,
                                        Budget budget);

}  // namespace lockstep::sim
