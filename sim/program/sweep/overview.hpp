// The one table that a finished sweep prints: a row for each point, with a few metrics.
#pragma once

#include <string>

#include "sim/scenario/scenario.hpp"

namespace lockstep::sim {

// `runs` and `points` are the texts of runs.csv and points.csv.
[[nodiscard]] std::string sweep_overview(const Scenario& scenario, const std::string& runs,
                                         const std::string& points);
// A line for each point that lacks metrics, for which points.csv has no rows.
[[nodiscard]] std::string metrics_without_values(const Scenario& scenario, const std::string& runs,
                                                 const std::string& points);

}  // namespace lockstep::sim
