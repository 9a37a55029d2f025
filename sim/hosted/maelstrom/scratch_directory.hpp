// An empty working directory for the programs of one run, so that no run sees another run's files.
#pragma once

#include <string>

#include "sim/hosted/supervisor/launch.hpp"

namespace lockstep::sim::maelstrom {

class ScratchDirectory {
 public:
  // Also removes the directories of runs that were killed. Throws std::system_error.
  ScratchDirectory();
  ~ScratchDirectory();
  [[nodiscard]] const std::string& path() const { return path_; }

 private:
  std::string path_;
  supervisor::Descriptor lock_;  // shows that the directory is in use
};

}  // namespace lockstep::sim::maelstrom
