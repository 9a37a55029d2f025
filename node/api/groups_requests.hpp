// An operator's change of the map, as POST /v1/admin/groups has it.
#pragma once

#include <string>
#include <variant>
#include <vector>

#include "core/base/roster.hpp"
#include "core/groups/shard_map.hpp"
#include "node/config/json.hpp"

namespace lockstep::node {

// Or what is wrong with it. A new group gets so many `replicas`.
[[nodiscard]] std::variant<std::string, groups::Wish> map_change_in(const Json& json,
                                                                    const groups::ShardMap& map,
                                                                    const Roster& members,
                                                                    std::uint32_t replicas);

// Empty if the body is malformed. REQUIRES: it has the field "shard".
[[nodiscard]] std::optional<std::uint32_t> shard_count_in(const Json& json);

// Why, and what to do.
[[nodiscard]] std::string advice_on(groups::NoChange refusal);

}  // namespace lockstep::node
