// Compares the bounds of a search with the faults that its subject tolerates.
#pragma once

#include "sim/scenario/scenario.hpp"
#include "sim/world/remarks.hpp"

namespace lockstep::sim {

// Throws ScenarioError if the search could exceed the scenario's keys `fuzz` or `limits`. Like the
// faults of a written scenario, the bounds may exceed the protocol's own declaration; this returns
// a warning then. REQUIRES: the scenario has the key `explore`.
[[nodiscard]] Remarks check_search_assumptions(const Scenario& scenario);

}  // namespace lockstep::sim
