#include "sim/program/run/execute.hpp"

#include "sim/program/run/idle_faults.hpp"
#include "sim/scenario/document.hpp"
#include "sim/scenario/exploration.hpp"
#include "sim/world/declared_checks.hpp"
#include "sim/world/edited_run.hpp"
#include "sim/world/fabric/fabric.hpp"
#include "sim/world/registry.hpp"

namespace lockstep::sim {

bool simgrid_is_built() {
#ifdef LOCKSTEP_HAS_SIMGRID
  return true;
#else
  return false;
#endif
}

FabricKind fabric_of(const std::string& place, const std::string& name) {
  if (name != "simgrid" && name != "loop") {
    throw ScenarioError(place, {}, "fabric",
                        "a run on " + name +
                            " is not deterministic and cannot be replayed; run its scenario again");
  }
  if (name == "simgrid" && !simgrid_is_built())
    throw ScenarioError(place, {}, "fabric", "this build has no SimGrid");
  return name == "simgrid" ? FabricKind::simgrid : FabricKind::loop;
}

static Outcome simulate_on(const Scenario& scenario, [[maybe_unused]] FabricKind kind,
                           const RunOptions& options) {
  if (scenario.exploration && scenario.exploration->schedule)
    return linked_protocols().run_scheduled(scenario, options);
  std::unique_ptr<Fabric> fabric;
#ifdef LOCKSTEP_HAS_SIMGRID
  if (kind == FabricKind::simgrid) fabric = make_simgrid_fabric(scenario);
#endif
  if (!fabric) {
    if (!scenario.network.platform.empty()) {
      throw ScenarioError(scenario.file, {}, "network.platform",
                          "only SimGrid reads a platform file; use --fabric simgrid");
    }
    fabric = make_loop_fabric(scenario);
  }
  RunOptions own = options;
  if (scenario.edits && options.listener)
    own.listener = without_edited_arrivals(*scenario.edits, options.listener);
  return runner_of(scenario.protocol)(scenario, *fabric, own);
}

Outcome execute(const Scenario& scenario, FabricKind kind, const RunOptions& options) {
  Outcome outcome = simulate_on(scenario, kind, options);
  note_idle_faults(scenario, outcome);
  conclude_checks(scenario, outcome);
  return outcome;
}

}  // namespace lockstep::sim
