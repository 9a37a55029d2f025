// metrics.csv: what clients did, second by second; tidy, units in the column names.
#pragma once

#include <string>

#include "sim/world/outcome.hpp"

namespace lockstep::sim {

// A row a second of the run: operations asked for in it, ended ok and failed in it; of those asked
// for in it, the latencies of those that ended ok, and how many have no known outcome. What happens
// at the very end counts for the last row.
[[nodiscard]] std::string metrics_csv(const Outcome& outcome);

}  // namespace lockstep::sim
