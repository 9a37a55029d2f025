// Turns the program of a node or client into what the supervisor and the disk need.
//
// Whatever lies beside the scenario is copied into the machine's folder, so a run does not depend
// on where the scenario is stored.
#pragma once

#include <map>
#include <string>
#include <vector>

#include "sim/hosted/programs/disk/disk.hpp"
#include "sim/hosted/programs/settings.hpp"
#include "sim/scenario/read_files.hpp"

namespace lockstep::sim::programs {

using Arguments = std::vector<std::string>;  // the first one is the program's path

struct Launch {
  std::vector<Arguments> commands, prepare, once;
  std::vector<std::string> environment;  // "NAME=VALUE"
  std::vector<InitialFile> files;
  std::map<std::string, Arguments> tasks = {};
  std::vector<Launch> upgrades = {};  // their files are among `files`
};

// Both throw ScenarioError.
[[nodiscard]] Launch launch_of(const Scenario& scenario, const Settings& settings, NodeId self,
                               const Program& program);
// The files that runs of the scenario take from beside it.
[[nodiscard]] std::vector<NamedFile> files_of_programs(const Scenario& scenario);

}  // namespace lockstep::sim::programs
