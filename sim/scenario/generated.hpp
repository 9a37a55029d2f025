// From the JSON that a generator or the shrinker has built to a Scenario, without a text between.
#pragma once

#include <string>

#include "sim/scenario/document.hpp"
#include "sim/scenario/scenario.hpp"

namespace lockstep::sim {

// The same scenario, or the same ScenarioError, as parse_scenario(name, json.dump()). Only its
// texts `effective` and `resolved` may lack their indentation.
[[nodiscard]] Scenario read_generated(const std::string& name, const Json& json);

}  // namespace lockstep::sim
