#include "sim/world/deletions.hpp"

#include "sim/scenario/formats.hpp"
#include "sim/scenario/scenario.hpp"
#include "sim/world/registry.hpp"

namespace lockstep::sim {

bool deletes_whole_segments(const Scenario& scenario) {
  const bool is_hosted = scenario.format != nullptr && scenario.format->definition != nullptr;
  return !is_hosted && is_built_in(scenario.protocol);
}

}  // namespace lockstep::sim
