// The nouns of a store that is spread over Raft groups: groups, ranges of keys, and a value for
// every key by such ranges.
#pragma once

#include <algorithm>
#include <cstdint>
#include <vector>

#include "core/base/flat_map.hpp"
#include "core/base/strong.hpp"
#include "core/kv/key_range.hpp"

namespace lockstep::groups {

using GroupId = Strong<struct GroupIdTag, std::uint32_t>;
// Holds the map (shard_map.hpp), gives out sessions, and serves no key.
inline constexpr GroupId map_group{0};
// The cluster's plain store, as the source of the move that shards it (system_group.hpp). The map
// does not list this group.
inline constexpr GroupId system_group{~std::uint32_t{0}};

// Counts the changes of the map from 1. A move is known by the number of the change that began it.
using MapNumber = Strong<struct MapNumberTag>;

[[nodiscard]] inline bool is_among(const std::vector<NodeId>& nodes, NodeId node) {
  return std::find(nodes.begin(), nodes.end(), node) != nodes.end();
}

using kv::Intervals;
using kv::KeyRange;

}  // namespace lockstep::groups
