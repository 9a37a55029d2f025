#include <dlfcn.h>

#include "sim/scenario/document.hpp"
#include "sim/world/fabric/simgrid.hpp"

namespace lockstep::sim {
namespace {

const SimGridModule& loaded_simgrid(const Scenario& scenario) {
  static const SimGridModule* module = nullptr;
  if (module != nullptr) return *module;
  void* const library = dlopen(simgrid_module, RTLD_NOW | RTLD_LOCAL);
  void* const entry = library == nullptr ? nullptr : dlsym(library, "lockstep_simgrid");
  if (entry == nullptr) {
    const char* const why = dlerror();
    throw ScenarioError(
        scenario.file, {}, "fabric",
        "SimGrid cannot be loaded: " + std::string(why == nullptr ? simgrid_module : why) +
            "; build or install Lockstep again, or use --fabric loop");
  }
  module = reinterpret_cast<const SimGridModule* (*)()>(entry)();
  return *module;
}

}  // namespace

std::unique_ptr<Fabric> make_simgrid_fabric(const Scenario& scenario) {
  return loaded_simgrid(scenario).make_fabric(scenario);
}

void judge_platform(const Scenario& scenario) {
  if (!scenario.network.platform.empty()) loaded_simgrid(scenario).judge_platform(scenario);
}

}  // namespace lockstep::sim
