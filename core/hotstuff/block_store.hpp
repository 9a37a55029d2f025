// The tree of blocks: those that are not committed yet, and the latest committed ones.
#pragma once

#include <map>
#include <optional>
#include <utility>
#include <vector>

#include "core/hotstuff/safety_rules.hpp"

namespace lockstep::hotstuff {
inline namespace built_in {

class BlockStore {
 public:
  struct Path {
    std::vector<BlockInfo> committable;  // oldest first; all of them are in the store
    std::optional<BlockInfo> missing;    // the newest block that must be fetched
  };

  // REQUIRES: info == info_of(block).
  void add(const BlockInfo& info, const Block& block);
  [[nodiscard]] const Block* find(const BlockInfo& info) const;
  [[nodiscard]] std::vector<Block> all() const;
  [[nodiscard]] std::size_t size() const { return blocks_.size(); }

  // Applies the commit rule to the chain from the height `committed` up to a certified block.
  // Missing blocks that peers no longer retain are skipped.
  [[nodiscard]] Path path_to(BlockInfo certified, Height committed, const Config& config) const;
  // A block and its ancestors above a height, newest first, at most max_fetched_blocks.
  [[nodiscard]] std::vector<Block> ancestry(BlockInfo newest, Height above) const;
  void prune(Height committed, std::uint32_t retained);

  friend bool operator==(const BlockStore&, const BlockStore&) = default;

 private:
  std::map<std::pair<Height, Hash>, Block> blocks_;
};

}  // namespace built_in
}  // namespace lockstep::hotstuff
