#include "sim/hosted/node_folders.hpp"

#include <fmt/format.h>

#include <filesystem>

#include "sim/hosted/maelstrom/scratch_directory.hpp"

namespace lockstep::hosted {

std::string NodeFolders::folder_of(NodeId node, std::uint32_t wipes) {
  if (!parent_) parent_ = std::make_shared<sim::maelstrom::ScratchDirectory>();
  const auto folder =
      std::filesystem::absolute(fmt::format("{}/n{}.{}", parent_->path(), node.value(), wipes));
  std::filesystem::create_directory(folder);
  return folder;
}

}  // namespace lockstep::hosted
