#include <dlfcn.h>

#include <string>

#include "sim/base/process/programs.hpp"
#include "sim/program/run/execute.hpp"
#include "sim/scenario/document.hpp"
#include "sim/world/fabric/simgrid.hpp"

namespace lockstep::sim {
namespace {

const SimGridModule& loaded_simgrid(const Scenario& scenario) {
  static const SimGridModule* module = nullptr;
  if (module != nullptr) return *module;
  void* const library =
      dlopen(find_module(simgrid_module).value_or(simgrid_module).c_str(), RTLD_NOW | RTLD_LOCAL);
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

bool has_simgrid_module() {
#ifdef __GLIBC__
  static const bool is_found = find_module(simgrid_module).has_value();
  return is_found;
#else
  return true;
#endif
}

std::unique_ptr<Fabric> make_simgrid_fabric(const Scenario& scenario) {
  return loaded_simgrid(scenario).make_fabric(scenario);
}

void judge_platform(const Scenario& scenario) {
  if (!scenario.network.platform.empty()) loaded_simgrid(scenario).judge_platform(scenario);
}

}  // namespace lockstep::sim
