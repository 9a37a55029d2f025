#include "core/groups/replica_controller.hpp"

#include <algorithm>
#include <utility>

namespace lockstep::groups {
namespace {

// Chooses the members of one group after another, and spreads new replicas evenly.
class ReplicaPlanner {
 public:
  // `voters` may get new replicas. Replicas on any node but `staying` must move.
  ReplicaPlanner(const ClusterHealth& health, std::vector<NodeId> voters,
                 std::vector<NodeId> staying)
      : health_(health), voters_(std::move(voters)), staying_(std::move(staying)) {
    for (const NodeId node : voters_) held_[node] = 0;
    for (const auto& one : health.map.groups) {
      for (const NodeId node : one.second.members) ++held_[node];
    }
  }

  [[nodiscard]] bool loses_member(const Group& group) const {
    const auto stays = [this](NodeId node) { return is_among(staying_, node); };
    return !std::all_of(group.members.begin(), group.members.end(), stays) ||
           !std::all_of(group.leaving.begin(), group.leaving.end(), stays);
  }

  [[nodiscard]] std::vector<NodeId> members_for(GroupId id, const Group& group) {
    std::vector<NodeId> members = group.members;
    for (NodeId& node : members) {
      if (!is_among(staying_, node) || (loses_member(group) && blocks_change(id, node)))
        node = take_host(id, members);
    }
    std::erase(members, nobody);
    while (members.size() < health_.policy.desired(id, voters_)) {
      const NodeId host = take_host(id, members);
      if (host == nobody) break;
      members.push_back(host);
    }
    return members;
  }

 private:
  // Raft waits for every new voter, so one that has died would keep a member from leaving.
  [[nodiscard]] bool blocks_change(GroupId id, NodeId node) const {
    const GroupHealth& group = *health_.groups.find(id);
    return group.leader && !is_among(group.voters, node) && !is_among(health_.answered, node) &&
           !is_among(group.leader->heard, node);
  }

  [[nodiscard]] NodeId take_host(GroupId id, const std::vector<NodeId>& members) {
    NodeId best = nobody;
    for (const NodeId node : voters_) {
      if (is_among(members, node) || !is_among(health_.hosts, node) ||
          health_.policy.excludes(id, node))
        continue;
      if (best == nobody || held_[node] < held_[best]) best = node;
    }
    if (best != nobody) ++held_[best];
    return best;
  }

  const ClusterHealth& health_;
  std::vector<NodeId> voters_, staying_;
  FlatMap<NodeId, std::size_t> held_;
};

// Replicas follow a change of members only when all new members are running. Until then, the
// leaving members keep their replicas and the change can be cancelled at no cost.
ReplicaPlanner planner_for(const ClusterHealth& health) {
  const GroupHealth& system = health.system();
  std::vector<NodeId> voters = system.target, staying = system.leader->members;
  const auto is_new = [&](NodeId node) { return !is_among(system.voters, node); };
  const auto is_awaited = [&](NodeId node) {
    return is_new(node) && (!is_among(system.current, node) || is_among(health.starting, node));
  };
  if (std::any_of(voters.begin(), voters.end(), is_awaited)) {
    std::erase_if(voters, is_new);
  } else {
    for (const Seats& quorum : system.leader->quorums) {
      for (const Seat& seat : quorum) {
        if (!is_among(voters, seat.node)) std::erase(staying, seat.node);
      }
    }
  }
  return {health, std::move(voters), std::move(staying)};
}

// A new member may reuse the id of a former one, and must not inherit its exclusions.
std::vector<NodeId> excluded_former_members(const ClusterHealth& health) {
  std::vector<NodeId> departed;
  const auto collect = [&](const std::vector<NodeId>& nodes) {
    for (const NodeId node : nodes) {
      if (!is_among(health.system().leader->members, node) && !is_among(departed, node))
        departed.push_back(node);
    }
  };
  collect(health.policy.vacated);
  for (const auto& one : health.policy.removed) collect(one.second);
  return departed;
}

// Joint consensus needs a majority of the old voters and one of the new voters.
bool can_change_to(const ClusterHealth& health, GroupId id, const std::vector<NodeId>& members) {
  if (health.map.is_forming(id)) return !members.empty();
  return health.has_majority(id, health.groups.find(id)->voters) &&
         health.has_majority(id, members);
}

}  // namespace

std::optional<ChangeMap> plan_replicas(const ClusterHealth& health) {
  if (!health.policy.is_set() || !health.system().leader) return std::nullopt;
  ReplicaPlanner planner = planner_for(health);
  PlaceReplicas step{{}, excluded_former_members(health)};
  for (const auto& [id, group] : health.map.groups) {
    if (group.changed != MapNumber{} && !planner.loses_member(group)) continue;
    std::vector<NodeId> members = planner.members_for(id, group);
    if (members != group.members && can_change_to(health, id, members))
      step.members[id] = std::move(members);
  }
  if (step == PlaceReplicas{}) return std::nullopt;
  return ChangeMap{std::move(step), health.map.number};
}

std::optional<GroupId> group_endangered_by(const ClusterHealth& health, const Wish& wish) {
  if (!std::holds_alternative<Vacate>(wish) && !std::holds_alternative<RemoveReplica>(wish))
    return std::nullopt;
  ShardMap after = health.map;
  const bool is_refused = change(after, {wish}).has_value();
  const auto* const vacate = std::get_if<Vacate>(&wish);
  for (const auto& [id, group] : health.map.groups) {
    if (is_refused && vacate != nullptr && is_among(group.members, vacate->node)) return id;
    const Group* const next = after.groups.find(id);
    if (next != nullptr && next->members != group.members &&
        !can_change_to(health, id, next->members))
      return id;
  }
  return std::nullopt;
}

std::optional<GroupId> group_endangered_by_removal(ClusterHealth health,
                                                   const std::vector<NodeId>& leaving,
                                                   const std::vector<NodeId>& joining) {
  const GroupHealth system = health.system();
  if (!system.leader) return system_group;
  std::vector<NodeId> voters = system.target, staying = system.leader->members;
  for (const NodeId node : joining) {
    if (!is_among(voters, node)) voters.push_back(node);
  }
  for (const NodeId node : voters) {
    if (!is_among(system.voters, node)) health.hosts.push_back(node);
  }
  for (const NodeId node : leaving) {
    std::erase(voters, node);
    std::erase(staying, node);
    // A learner of the cluster is disconnected at once, before its replicas can move.
    if (is_among(system.voters, node)) continue;
    for (auto& one : health.groups) std::erase(one.second.current, node);
  }
  // Raft waits for voters that are catching up, but may not have noticed a recent failure.
  const auto running = std::count_if(voters.begin(), voters.end(), [&](NodeId node) {
    return is_among(health.answered, node) || !is_among(system.voters, node);
  });
  if (!voters.empty() && 2 * running <= std::ssize(voters)) return system_group;
  ReplicaPlanner planner(health, std::move(voters), std::move(staying));
  for (const auto& [id, group] : health.map.groups) {
    if (planner.loses_member(group) && !can_change_to(health, id, planner.members_for(id, group)))
      return id;
  }
  return std::nullopt;
}

}  // namespace lockstep::groups
