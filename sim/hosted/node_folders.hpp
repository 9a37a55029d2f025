// The folders in which the nodes of one run keep files. All are removed when the run ends.
#pragma once

#include <cstdint>
#include <memory>
#include <string>

#include "core/base/machine.hpp"

namespace lockstep::sim::maelstrom {
class ScratchDirectory;
}

namespace lockstep::hosted {

class NodeFolders {
 public:
  // Creates the folder if necessary. A node has a new, empty one after each wipe of its disk.
  // Throws std::system_error.
  [[nodiscard]] std::string folder_of(NodeId node, std::uint32_t wipes);

 private:
  std::shared_ptr<sim::maelstrom::ScratchDirectory> parent_;
};

}  // namespace lockstep::hosted
