// What the logs of a new cluster of many groups begin with, and whether a log can be a node's.
#pragma once

#include <string>
#include <vector>

#include "core/groups/alphabet.hpp"
#include "core/raft/configuration.hpp"

namespace lockstep::groups {

// For each of `nodes` a record for every group that it is a member of. The map gets number 1.
// REQUIRES: the members of each group are among the nodes; the map group is there; the shards begin
// with the empty key and belong to other groups, of which one is joined.
[[nodiscard]] std::vector<std::vector<Record>> founding_records(
    ShardMap map, const std::vector<raft::Member>& nodes);

// The first record of a group that is created later, with its founder as the only voter.
[[nodiscard]] Record founding_record(GroupId group, raft::Member founder);

// Gives so many members to each group that has none, the map group last: nodes in turn, and each
// seat to who has fewest. REQUIRES: 0 < replicas <= nodes.size().
void deal(ShardMap& map, const std::vector<NodeId>& nodes, std::size_t replicas);

// What a log has of a replica that is not dropped.
struct Kept {
  FolderId folder;
  std::vector<raft::Record> records;
};
[[nodiscard]] FlatMap<GroupId, Kept> by_group(const std::vector<Record>& records);

// Why a node must not start from these; empty when it can.
[[nodiscard]] std::string flaw_in(const std::vector<Record>& records);

}  // namespace lockstep::groups
