// ReplicaPolicy: how many replicas each group should have, and where an operator wants none.
//
// The policy is part of the map group's state. It is set at raft::redundancy_level and records
// nothing before that, so members of an older version reach the same state.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string_view>
#include <vector>

#include "core/groups/shard_map.hpp"

namespace lockstep::groups {

// Every write needs the map group, so that group survives two failures if the cluster can.
inline constexpr std::uint32_t map_replicas = 5;

struct ReplicaPolicy {
  std::uint32_t replicas = 0;                   // 0: not set
  FlatMap<GroupId, std::uint32_t> manual = {};  // sizes of the groups that an operator has placed
  std::vector<NodeId> vacated = {};
  FlatMap<GroupId, std::vector<NodeId>> removed = {};  // by RemoveReplica

  [[nodiscard]] bool is_set() const { return replicas != 0; }
  [[nodiscard]] bool excludes(GroupId group, NodeId node) const;
  // For a cluster with these voting members. Exclusions do not lower the number below three, so a
  // group that they leave without redundancy is reported.
  [[nodiscard]] std::size_t desired(GroupId group, const std::vector<NodeId>& voters) const;

  static constexpr std::string_view name = "replica_policy";
  static constexpr void fields(auto& self, auto&& visit) {
    visit("replicas", self.replicas);
    visit("manual", self.manual);
    visit("vacated", self.vacated);
    visit("removed", self.removed);
  }
  friend bool operator==(const ReplicaPolicy&, const ReplicaPolicy&) = default;
};

// Changes the map, and records what the change means for the policy. A refusal changes neither.
[[nodiscard]] std::optional<NoChange> change(ShardMap& map, ReplicaPolicy& policy,
                                             const ChangeMap& asked);

}  // namespace lockstep::groups
