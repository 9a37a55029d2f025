// Shrinks a scenario of unmodified programs, whose runs are too slow for the search of shrink.hpp.
//
// Each step tries a few bold candidates, which the failing run suggests. The nodes and `config`
// stay as they are, and no fault moves into the servers' start-up.
#pragma once

#include "sim/search/fuzz/shrink.hpp"

namespace lockstep::sim {

// REQUIRES: the scenario fails in the way that `trial` looks for. `liveness`: the failure is a lack
// of progress, so the workload stays a generated one, and a fault keeps what undoes it.
[[nodiscard]] Json shrink_programs(Json scenario, const Trial& trial, bool liveness);

}  // namespace lockstep::sim
