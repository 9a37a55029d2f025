// A search computes each step once and relies on that result ever after. These functions test that
// assumption by repeating steps, and throw NotDeterministic if a result differs.
#pragma once

#include "sim/search/explore/model.hpp"

namespace lockstep::sim::explore {

// Starts each node again, with equal and with different seeds. Returns what that shows
// about the use of random numbers.
[[nodiscard]] hosted::RandomUse repeat_starts(const Model& model, DirectedWorld& world);

// Repeats every known step, the newest first, and continues until `at_least` steps are repeated.
// Returns early once `stopped()` is true.
void repeat_steps(NodeGraph& nodes, std::uint64_t at_least, const std::function<bool()>& stopped);

}  // namespace lockstep::sim::explore
