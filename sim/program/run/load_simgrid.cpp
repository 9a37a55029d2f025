#include <dlfcn.h>
#include <unistd.h>

#include <span>
#include <string>
#include <vector>

#include "sim/program/run/execute.hpp"
#include "sim/scenario/document.hpp"
#include "sim/world/fabric/simgrid.hpp"

namespace lockstep::sim {
namespace {

// Searches the program's library path. dlopen() would search the RUNPATH of its caller, and in a
// sanitized program the caller is the sanitizer's library.
std::string module_path() {
#ifdef __GLIBC__
  void* const program = dlopen(nullptr, RTLD_LAZY);
  Dl_serinfo header{};
  if (dlinfo(program, RTLD_DI_SERINFOSIZE, &header) != 0) return simgrid_module;
  std::vector<Dl_serinfo> buffer(header.dls_size / sizeof(header) + 1, header);
  if (dlinfo(program, RTLD_DI_SERINFO, buffer.data()) != 0) return simgrid_module;
  for (const Dl_serpath& folder : std::span(+buffer.front().dls_serpath, header.dls_cnt)) {
    std::string path = std::string(folder.dls_name) + '/' + simgrid_module;
    if (access(path.c_str(), R_OK) == 0) return path;
  }
#endif
  return simgrid_module;
}

const SimGridModule& loaded_simgrid(const Scenario& scenario) {
  static const SimGridModule* module = nullptr;
  if (module != nullptr) return *module;
  void* const library = dlopen(module_path().c_str(), RTLD_NOW | RTLD_LOCAL);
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
  static const bool is_found = module_path() != simgrid_module;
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
