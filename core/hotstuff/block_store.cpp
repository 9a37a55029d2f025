#include "core/hotstuff/block_store.hpp"

#include <algorithm>

namespace lockstep::hotstuff {
inline namespace built_in {

void BlockStore::add(const BlockInfo& info, const Block& block) {
  blocks_.try_emplace({info.height, info.id}, block);
}

const Block* BlockStore::find(const BlockInfo& info) const {
  const auto found = blocks_.find({info.height, info.id});
  return found == blocks_.end() ? nullptr : &found->second;
}

std::vector<Block> BlockStore::all() const {
  std::vector<Block> blocks;
  for (const auto& entry : blocks_) blocks.push_back(entry.second);
  return blocks;
}

BlockStore::Path BlockStore::path_to(BlockInfo certified, Height committed,
                                     const Config& config) const {
  Path path;
  std::uint32_t length = 1;  // of the chain that starts with `certified`
  while (certified.height > committed) {
    const Block* const block = find(certified);
    if (block == nullptr) {
      if (path.committable.size() < config.retained_blocks) return {{}, certified};
      break;
    }
    if (length == chain_length(config.commit_rule)) {
      path.committable.push_back(certified);
    } else {
      length = continues_chain(config.commit_rule, certified) ? length + 1 : 1;
    }
    certified = block->parent;
  }
  std::reverse(path.committable.begin(), path.committable.end());
  return path;
}

std::vector<Block> BlockStore::ancestry(BlockInfo newest, Height above) const {
  std::vector<Block> chain;
  while (newest.height > above && chain.size() < max_fetched_blocks) {
    const Block* const block = find(newest);
    if (block == nullptr) break;
    chain.push_back(*block);
    newest = block->parent;
  }
  return chain;
}

void BlockStore::prune(Height committed, std::uint32_t retained) {
  if (committed > retained)
    blocks_.erase(blocks_.begin(), blocks_.lower_bound({committed - retained + 1, Hash{}}));
}

}  // namespace built_in
}  // namespace lockstep::hotstuff
