// Runs a scenario that has only the keys that a test cares about.
#pragma once

#include <string>

#include "sim/scenario/stories_for_tests.hpp"
#include "sim/world/fabric/fabric.hpp"
#include "sim/world/registry.hpp"

namespace lockstep::sim {

inline auto outcome_of_story(const std::string& keys, const Overrides& overrides = {},
                             const RunOptions& options = {}) {
  const Scenario scenario = story_with(keys, overrides);
  return runner_of(scenario.protocol)(scenario, *make_loop_fabric(scenario), options);
}

}  // namespace lockstep::sim
