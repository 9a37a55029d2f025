// An operator's change of the map, as POST /v1/admin/groups has it.
#pragma once

#include <string>
#include <variant>
#include <vector>

#include "core/groups/shard_map.hpp"
#include "node/config/json.hpp"

namespace lockstep::node {

// Or what is wrong with it. `nodes`: the members of the cluster.
[[nodiscard]] std::variant<std::string, groups::Wish> map_change_in(
    const Json& json, const groups::ShardMap& map, const std::vector<NodeId>& nodes);

// Why, and what to do.
[[nodiscard]] std::string advice_on(groups::NoChange refusal);

}  // namespace lockstep::node
