// Fills a short window of time with requests and faults. Only the kinds of fault that the protocol
// declares are used, and each fault has `at`, or `when` with `from` and `until`.
#pragma once

#include "sim/search/guided/recipe.hpp"
#include "sim/world/protocol.hpp"

namespace lockstep::sim::guided {

struct Window {
  Duration from, until;  // from < until

  [[nodiscard]] Duration length() const { return until - from; }
};

// These append to the sketch's `faults`. The sketch's beat is the typical duration of a fault.
void add_dense_faults(Sketch& sketch, const Protocol& protocol, const Strategies& strategies,
                      Window window);
// For a scenario that is continued from a step of `node` at the start of the window.
void add_branch_faults(Sketch& sketch, const Protocol& protocol, const Strategies& strategies,
                       Window window, std::uint32_t node);

}  // namespace lockstep::sim::guided
