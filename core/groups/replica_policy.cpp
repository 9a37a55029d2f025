#include "core/groups/replica_policy.hpp"

#include <algorithm>

namespace lockstep::groups {
namespace {

constexpr std::size_t fewest_redundant_replicas = 3;

void lift_exclusion(ReplicaPolicy& policy, GroupId group, NodeId node) {
  std::erase(policy.vacated, node);
  if (auto* const nodes = policy.removed.find(group)) std::erase(*nodes, node);
}

// An operator may have enlarged or deleted a group before the policy could record that.
ReplicaPolicy first_policy(const ShardMap& map, const SetReplicas& set) {
  ReplicaPolicy policy{set.replicas};
  for (const auto& [id, size] : set.manual) {
    if (const Group* const group = map.groups.find(id))
      policy.manual[id] = std::max(size, static_cast<std::uint32_t>(group->members.size()));
  }
  return policy;
}

void record_in_policy(ReplicaPolicy& policy, const ShardMap& map, const Wish& wish) {
  const auto exclude = [](std::vector<NodeId>& nodes, NodeId node) {
    if (!is_among(nodes, node)) nodes.push_back(node);
  };
  const auto keep_size = [&](GroupId group) {
    if (std::uint32_t* const size = policy.manual.find(group))
      *size = static_cast<std::uint32_t>(map.groups.find(group)->members.size());
  };
  if (const auto* vacate = std::get_if<Vacate>(&wish)) {
    exclude(policy.vacated, vacate->node);
  } else if (const auto* remove = std::get_if<RemoveReplica>(&wish)) {
    exclude(policy.removed[remove->group], remove->node);
    keep_size(remove->group);
  } else if (const auto* add = std::get_if<AddReplica>(&wish)) {
    lift_exclusion(policy, add->group, add->node);
    keep_size(add->group);
  } else if (const auto* deletion = std::get_if<DeleteGroup>(&wish)) {
    policy.manual.erase(deletion->group);
    policy.removed.erase(deletion->group);
  } else if (const auto* step = std::get_if<PlaceReplicas>(&wish)) {
    for (const NodeId node : step->departed) {
      for (const auto& one : map.groups) lift_exclusion(policy, one.first, node);
    }
  }
}

}  // namespace

bool ReplicaPolicy::excludes(GroupId group, NodeId node) const {
  const std::vector<NodeId>* const nodes = removed.find(group);
  return is_among(vacated, node) || (nodes != nullptr && is_among(*nodes, node));
}

std::size_t ReplicaPolicy::desired(GroupId group, const std::vector<NodeId>& voters) const {
  std::size_t wanted = group == map_group ? std::max(replicas, map_replicas) : replicas;
  if (const std::uint32_t* const size = manual.find(group)) wanted = *size;
  const auto eligible = static_cast<std::size_t>(std::count_if(
      voters.begin(), voters.end(), [&](NodeId node) { return !excludes(group, node); }));
  return std::min({wanted, voters.size(), std::max(eligible, fewest_redundant_replicas)});
}

std::optional<NoChange> change(ShardMap& map, ReplicaPolicy& policy, const ChangeMap& asked) {
  const MapNumber number = map.number;
  if (const auto refusal = change(map, asked)) return refusal;
  const ReplicaPolicy before = policy;
  if (const auto* set = std::get_if<SetReplicas>(&asked.wish)) {
    if (!policy.is_set())
      policy = first_policy(map, *set);
    else if (!set->is_initial)
      policy.replicas = set->replicas;
  } else if (policy.is_set()) {
    record_in_policy(policy, map, asked.wish);
  }
  // A new number voids the steps that the controller has planned under the old policy.
  if (before.is_set() && policy != before && map.number == number) ++map.number;
  return std::nullopt;
}

}  // namespace lockstep::groups
