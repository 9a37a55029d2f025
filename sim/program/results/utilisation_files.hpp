// The utilisation of a run's links, processors and disks, as the result files have it.
#pragma once

#include <nlohmann/json.hpp>
#include <string>

#include "sim/world/outcome.hpp"

namespace lockstep::sim {

// Null for a run that measures no utilisation, such as one on real nodes.
[[nodiscard]] nlohmann::ordered_json bottleneck_json(const Outcome& outcome);
// The measured window and the busiest resources of each kind, or null.
[[nodiscard]] nlohmann::ordered_json utilisation_json(const Outcome& outcome);
// One row for each resource; empty if there is none.
[[nodiscard]] std::string utilisation_csv(const Outcome& outcome);
// The line for the terminal. It is empty if nothing is saturated and the run is no measurement of
// throughput, because it has no clients, or has faults and no measured window.
[[nodiscard]] std::string bottleneck_line(const Scenario& scenario, const Outcome& outcome);

}  // namespace lockstep::sim
