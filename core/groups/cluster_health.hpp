// ClusterHealth: how many more members may fail, computed over all groups from members' reports.
//
// A voter counts only if it has reported the very replica that the group's configuration names, and
// the leader finds that replica caught up. A member that has failed before the reports were
// requested therefore never counts, even if no leader has noticed the failure yet.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "core/groups/health_report.hpp"

namespace lockstep::groups {

using HealthReports = FlatMap<NodeId, HealthReport>;

struct GroupHealth {
  std::string label;
  std::optional<LeaderReport> leader;
  std::vector<NodeId> voters;  // of the newest configuration
  std::vector<NodeId> target;  // the voters after the change that is under way, if any
  // Voters that count and learners that have caught up. Without a leader: all reported replicas.
  std::vector<NodeId> current;
  std::int64_t margin = -1;  // how many of its voters may fail; negative if it is unavailable
};

struct ClusterHealth {
  std::uint32_t failures_tolerated = 0;
  std::vector<std::string> problems;  // at most one for each group

  FlatMap<GroupId, GroupHealth> groups;  // including the system group
  ShardMap map;                          // without groups if the map has no leader
  ReplicaPolicy policy;                  // as the map group has it
  std::vector<NodeId> answered;
  std::vector<NodeId> starting;  // have answered, but do not run the groups yet
  std::vector<NodeId> hosts;     // can take a new replica now

  // Every group has its desired replicas, all of them count, and no group is changing its members.
  [[nodiscard]] bool is_healthy() const { return problems.empty(); }
  [[nodiscard]] const GroupHealth& system() const { return *groups.find(system_group); }
  // Whether the group would have a majority with these voters, once the new ones have caught up.
  // REQUIRES: one of `groups`.
  [[nodiscard]] bool has_majority(GroupId group, const std::vector<NodeId>& voters) const;
};

// `initial` applies until the map group has a policy. It is empty for an unsharded cluster.
[[nodiscard]] ClusterHealth assess_health(const HealthReports& reports,
                                          const std::optional<ReplicaPolicy>& initial);

}  // namespace lockstep::groups
