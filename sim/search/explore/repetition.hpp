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

// Lets single machines take series of known steps, as in a run: without a copy between the steps,
// and without being replaced by an equal machine. This reveals state that a copy loses or that a
// comparison overlooks. Each known step begins a series, until about `moves` steps are taken.
// A program may identify equal states by different texts, so for a program a difference in the
// state alone proves nothing. The result is then a caveat, and otherwise empty.
[[nodiscard]] std::string repeat_without_copies(Model& model, DirectedWorld& world,
                                                std::uint64_t moves,
                                                const std::function<bool()>& stopped);

}  // namespace lockstep::sim::explore
