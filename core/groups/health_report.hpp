// HealthReport: what one member knows about its own replicas. cluster_health.hpp combines the
// reports of all members.
#pragma once

#include <cstdint>
#include <optional>
#include <string_view>
#include <vector>

#include "core/groups/replica_policy.hpp"
#include "core/raft/raft.hpp"

namespace lockstep::groups {

class Node;

// Reported by a leader that has committed an entry in its term.
struct LeaderReport {
  // Each set of voters whose majority may be needed, newest first. Several while the voters change.
  std::vector<Seats> quorums;
  std::vector<NodeId> wanted;   // the next voters, while a change waits
  std::vector<NodeId> members;  // including learners
  std::vector<NodeId> heard;    // within an election timeout
  Seats caught_up;              // lack no more entries than may be in flight
  static constexpr std::string_view name = "leader_report";
  static constexpr void fields(auto& self, auto&& visit) {
    visit("quorums", self.quorums);
    visit("wanted", self.wanted);
    visit("members", self.members);
    visit("heard", self.heard);
    visit("caught_up", self.caught_up);
  }
  friend bool operator==(const LeaderReport&, const LeaderReport&) = default;
};

struct ReplicaReport {
  FolderId folder;
  raft::Term term;
  bool follows = false;  // knows a leader, which may be itself, and is not stuck behind it
  std::optional<LeaderReport> leader = {};
  static constexpr std::string_view name = "replica_report";
  static constexpr void fields(auto& self, auto&& visit) {
    visit("folder", self.folder);
    visit("term", self.term);
    visit("follows", self.follows);
    visit("leader", self.leader);
  }
  friend bool operator==(const ReplicaReport&, const ReplicaReport&) = default;
};

struct HealthReport {
  FlatMap<GroupId, ReplicaReport> replicas;  // including the system group
  bool is_writable = true;                   // false if the disk is full or the member is stopping
  bool runs_groups = false;
  bool is_coordinator = false;
  // Only the map's leader reports these two. The map lists no shards or moves.
  ShardMap map = {};
  ReplicaPolicy policy = {};
  static constexpr std::string_view name = "health_report";
  static constexpr void fields(auto& self, auto&& visit) {
    visit("replicas", self.replicas);
    visit("is_writable", self.is_writable);
    visit("runs_groups", self.runs_groups);
    visit("is_coordinator", self.is_coordinator);
    visit("map", self.map);
    visit("policy", self.policy);
  }
  friend bool operator==(const HealthReport&, const HealthReport&) = default;
};

// `node` is null if the member runs no groups. The caller sets is_writable and is_coordinator.
[[nodiscard]] HealthReport health_report_of(Instant now, const raft::Raft& system,
                                            const Node* node);

// Whether the replica has everything that its leader has announced as committed.
[[nodiscard]] bool is_up_to_date(Instant now, const raft::Raft& raft);
// Whether the replica's committed configuration still counts on data that this node has lost.
[[nodiscard]] bool replaces_lost_replica(const raft::Raft& raft);

}  // namespace lockstep::groups
