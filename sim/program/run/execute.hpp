// One run in this process, on the chosen fabric.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "sim/scenario/scenario.hpp"
#include "sim/world/outcome.hpp"

namespace lockstep::sim {

enum class FabricKind : std::uint8_t { simgrid, loop };
constexpr std::string_view name_of(FabricKind kind) {
  return kind == FabricKind::simgrid ? "simgrid" : "loop";
}
[[nodiscard]] bool simgrid_is_built();
// Whether SimGrid's module is on the program's library path. Does not load the module.
[[nodiscard]] bool has_simgrid_module();

// The fabric of a recorded run, by its name. Throws ScenarioError where nothing here repeats it.
[[nodiscard]] FabricKind fabric_of(const std::string& place, const std::string& name);

// SimGrid can be used once in a process. Throws ScenarioError.
[[nodiscard]] Outcome execute(const Scenario& scenario, FabricKind fabric,
                              const RunOptions& options = {});

}  // namespace lockstep::sim
