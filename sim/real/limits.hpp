// What generic nodes cannot do of a scenario, and what they do differently from the simulator.
#pragma once

#include <string>
#include <vector>

#include "sim/scenario/scenario.hpp"

namespace lockstep::real {

// Both throw a ScenarioError that names the key.
[[noreturn]] void refuse_key(const sim::Scenario& scenario, const std::string& path,
                             const std::string& reason);
void require_possible(const sim::Scenario& scenario, std::size_t hosts);

// Returns the scenario without the expectations that cannot be observed, and appends a sentence for
// each difference.
[[nodiscard]] sim::Scenario adapt(sim::Scenario scenario, std::vector<std::string>& differences);

}  // namespace lockstep::real
