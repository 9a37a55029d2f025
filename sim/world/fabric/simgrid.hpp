// SimGrid as a module of its own, loaded when a run needs it: loading it takes several times as
// long as all else that most commands do. make_simgrid_fabric() (sim/world/fabric/fabric.hpp) and
// judge_platform() load it. It lies beside the program, or where the program's run path says.
#pragma once

#include <memory>

#include "sim/scenario/scenario.hpp"
#include "sim/world/fabric/fabric.hpp"

namespace lockstep::sim {

// What the module offers. Its entry, lockstep_simgrid(), returns one.
struct SimGridModule {
  std::unique_ptr<Fabric> (*make_fabric)(const Scenario&);
  void (*judge_platform)(const Scenario&);
};
constexpr const char* simgrid_module = "lockstep-simgrid.so";

// Throws ScenarioError where the scenario's platform does not serve it, as a run would; nothing
// where it names none. May be asked of any number of scenarios.
void judge_platform(const Scenario& scenario);

}  // namespace lockstep::sim
