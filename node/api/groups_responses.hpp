// Groups, shards and nodes as clients are shown them (docs/how-to/shard.md).
#pragma once

#include <optional>
#include <vector>

#include "core/groups/placement.hpp"
#include "core/groups/shard_map.hpp"
#include "net/http/server.hpp"
#include "node/config/config.hpp"
#include "node/config/json.hpp"
#include "node/store/assessment.hpp"

namespace lockstep::node {

struct Overview {
  groups::ShardMap map;
  FlatMap<groups::GroupId, groups::Report> reports;  // of those whose leader has answered
};

[[nodiscard]] Json groups_json(const Overview& all);
// By name; the store is among them.
[[nodiscard]] Json leaders_json(const Overview& all, NodeId of_store);
[[nodiscard]] Json cluster_json(const Overview& all, NodeId of_store,
                                const std::vector<Member>& members,
                                const std::vector<NodeId>& reached);
// The fields are null if the health is unknown.
[[nodiscard]] Json health_json(const std::optional<Assessment>& health);
[[nodiscard]] net::HttpResponse no_map();

}  // namespace lockstep::node
