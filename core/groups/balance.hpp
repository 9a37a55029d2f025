// Which shards have to move so that the groups have even shares.
#pragma once

#include <vector>

#include "core/groups/shard_map.hpp"

namespace lockstep::groups {

// The fewest moves after which joined groups differ by one shard at most, and the others have
// none. A shard that is moving counts where it goes, and is named only where no other would do.
// Each names its shard by the first key. REQUIRES: some group is joined.
[[nodiscard]] std::vector<MoveShard> moves_to_balance(const ShardMap& map);

}  // namespace lockstep::groups
