// Which groups an operation on many keys needs, so that the others may be unavailable.
#pragma once

#include <set>
#include <vector>

#include "core/groups/shard_map.hpp"
#include "core/kv/token.hpp"

namespace lockstep::groups {

// The groups that own keys of the ranges, and the targets of their moves. A target serves a shard
// before the map says so.
[[nodiscard]] std::set<GroupId> holders_of(const ShardMap& map,
                                           const std::vector<KeyRange>& ranges = {KeyRange{}});

// The keys that a write with these roles can name. Any of their groups may coordinate the write
// and reserve space for it.
[[nodiscard]] std::vector<KeyRange> scope_of(const kv::Roles& roles);

}  // namespace lockstep::groups
