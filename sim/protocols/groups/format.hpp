// What a scenario of the protocol `groups` may say.
#pragma once

#include <string>

#include "core/groups/shard_map.hpp"
#include "sim/scenario/formats.hpp"

namespace lockstep::sim::sharded {

[[nodiscard]] ProtocolFormat format();
// Without the rules that the format takes from other protocols.
[[nodiscard]] RuleTable rule_table();

// "map_number", "owner.KEY" and "shares.GROUP".
[[nodiscard]] std::string field_of(const groups::ShardMap& map, const std::string& name);

}  // namespace lockstep::sim::sharded
