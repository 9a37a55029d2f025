// The replica controller moves replicas off members that leave the cluster, and adds replicas to
// groups that have fewer than the policy asks for.
//
// The controller keeps no state. It places replicas only on members that have just answered, never
// plans voters without a majority, and takes no voter away from a member that stays.
#pragma once

#include <optional>
#include <vector>

#include "core/groups/cluster_health.hpp"

namespace lockstep::groups {

// The next step, if there is one. The map refuses the step if it has changed since the reports.
[[nodiscard]] std::optional<ChangeMap> plan_replicas(const ClusterHealth& health);

// These return a group that has no majority before or after an operator's change, if there is one.
// REQUIRES: the map has a leader, if the cluster is sharded.
[[nodiscard]] std::optional<GroupId> group_endangered_by(const ClusterHealth& health,
                                                         const Wish& wish);
// `joining` become voters of the cluster. They need not be running yet.
[[nodiscard]] std::optional<GroupId> group_endangered_by_removal(
    ClusterHealth health, const std::vector<NodeId>& leaving, const std::vector<NodeId>& joining);

}  // namespace lockstep::groups
