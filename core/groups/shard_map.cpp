#include "core/groups/shard_map.hpp"

#include <algorithm>
#include <iterator>

#include "core/groups/balance.hpp"
#include "core/kv/actions.hpp"

namespace lockstep::groups {
namespace {

void begin_move(ShardMap& map, const std::string& first, GroupId to) {
  map.moves.push_back({{++map.number, map.shard_of(first), map.shards.find(first)->group, to}});
}

void keep_balancing(ShardMap& map) {
  if (!map.balancing) return;
  for (const MoveShard& step : moves_to_balance(map)) {
    if (map.move_of(step.key) == nullptr) begin_move(map, step.key, step.to);
  }
  map.balancing = !map.moves.empty();
}

bool holds_shards(const ShardMap& map, GroupId group) {
  return group != map_group && map.groups.contains(group);
}

bool can_begin_shard(const std::string& key) {
  return !key.empty() && key.size() <= kv::longest_key;
}

std::optional<NoChange> grant(ShardMap& map, const MoveShard& wish) {
  if (!holds_shards(map, wish.to)) return NoChange::no_such_group;
  if (map.is_forming(wish.to)) return NoChange::forming;
  const std::string first = map.shard_of(wish.key).from;
  if (const PendingMove* const pending = map.move_of(first))
    return pending->move.to == wish.to ? std::nullopt : std::optional(NoChange::moving);
  if (map.shards.find(first)->group != wish.to) begin_move(map, first, wish.to);
  return std::nullopt;
}

std::optional<NoChange> grant(ShardMap& map, const SplitShard& wish) {
  if (!can_begin_shard(wish.key)) return NoChange::no_such_key;
  const std::string first = map.shard_of(wish.key).from;
  if (first == wish.key) return std::nullopt;
  if (map.move_of(first) != nullptr) return NoChange::moving;
  if (map.shards.size() >= most_shards) return NoChange::too_many_shards;
  map.shards.insert(wish.key, *map.shards.find(first));
  ++map.number;
  return std::nullopt;
}

std::optional<NoChange> grant(ShardMap& map, const MergeShards& wish) {
  if (!can_begin_shard(wish.key)) return NoChange::no_such_key;
  if (!map.shards.contains(wish.key)) return std::nullopt;
  const auto right = map.shards.lower_bound(wish.key);
  const auto left = std::prev(right);
  if (map.move_of(left->first) != nullptr || map.move_of(right->first) != nullptr)
    return NoChange::moving;
  if (left->second.group != right->second.group) return NoChange::apart;
  left->second.since = std::max(left->second.since, right->second.since);
  map.shards.erase(wish.key);
  ++map.number;
  return std::nullopt;
}

std::optional<NoChange> grant(ShardMap& map, const Balance& /*wish*/) {
  map.balancing = true;
  return std::nullopt;
}

std::optional<NoChange> share(ShardMap& map, GroupId group, bool joined) {
  if (!holds_shards(map, group)) return NoChange::no_such_group;
  if (joined && map.is_forming(group)) return NoChange::forming;
  const auto has_share = [group](const auto& one) {
    return one.first != map_group && one.first != group && one.second.joined;
  };
  if (!joined && std::none_of(map.groups.begin(), map.groups.end(), has_share))
    return NoChange::last_group;
  if (std::exchange(map.groups[group].joined, joined) != joined) ++map.number;
  return grant(map, Balance{});
}

std::optional<NoChange> grant(ShardMap& map, const JoinGroup& wish) {
  return share(map, wish.group, true);
}

std::optional<NoChange> grant(ShardMap& map, const LeaveGroup& wish) {
  return share(map, wish.group, false);
}

void place(ShardMap& map, Group& group, std::vector<NodeId> members) {
  if (members == group.members) return;
  group.leaving.insert(group.leaving.end(), group.members.begin(), group.members.end());
  std::erase_if(group.leaving, [&](NodeId node) { return is_among(members, node); });
  group.members = std::move(members);
  group.changed = ++map.number;
}

std::optional<NoChange> grant(ShardMap& map, const AddReplica& wish) {
  Group* const group = map.groups.find(wish.group);
  if (group == nullptr) return NoChange::no_such_group;
  if (map.is_forming(wish.group)) return NoChange::forming;
  std::vector<NodeId> members = group->members;
  if (!is_among(members, wish.node)) members.push_back(wish.node);
  place(map, *group, std::move(members));
  return std::nullopt;
}

std::optional<NoChange> grant(ShardMap& map, const RemoveReplica& wish) {
  Group* const group = map.groups.find(wish.group);
  if (group == nullptr) return NoChange::no_such_group;
  if (map.is_forming(wish.group)) return NoChange::forming;
  std::vector<NodeId> members = group->members;
  std::erase(members, wish.node);
  if (members.empty()) return NoChange::last_replica;
  place(map, *group, std::move(members));
  return std::nullopt;
}

FlatMap<NodeId, std::size_t> replicas_by_node(const ShardMap& map) {
  FlatMap<NodeId, std::size_t> held;
  for (const auto& [id, group] : map.groups) {
    for (const NodeId member : group.members) ++held[member];
  }
  return held;
}

void add_forming(ShardMap& map, Group group) {
  group.changed = ++map.number;
  map.groups.insert(group_created_at(map.number), std::move(group));
}

// While a group is forming, `leaving` names its founder, if it has one.
void form_again(ShardMap& map, GroupId id, std::vector<NodeId> founder) {
  Group group = *map.groups.find(id);
  map.groups.erase(id);
  group.leaving = std::move(founder);
  add_forming(map, std::move(group));
}

std::optional<NoChange> grant(ShardMap& map, const Vacate& wish) {
  const auto is_another = [&](NodeId node) { return node != wish.node; };
  if (std::none_of(wish.others.begin(), wish.others.end(), is_another))
    return NoChange::last_replica;
  FlatMap<NodeId, std::size_t> held = replicas_by_node(map);
  std::vector<GroupId> forming;
  for (auto& one : map.groups) {
    std::vector<NodeId> members = one.second.members;
    if (!is_among(members, wish.node)) continue;
    NodeId heir = nobody;
    for (const NodeId other : wish.others) {
      const std::size_t has = held[other];
      if (!is_among(members, other) && (heir == nobody || has < held[heir])) heir = other;
    }
    ++held[heir];
    std::replace(members.begin(), members.end(), wish.node, heir);
    std::erase(members, nobody);
    if (map.is_forming(one.first)) forming.push_back(one.first);
    place(map, one.second, std::move(members));
  }
  for (const GroupId id : forming) form_again(map, id, {});
  return std::nullopt;
}

std::optional<NoChange> grant(ShardMap& map, const CancelMove& wish) {
  const KeyRange shard = map.shard_of(wish.key);
  const auto is_cancelled = [&](const PendingMove& one) {
    return one.move.range == shard && map.is_reversal(one);
  };
  if (std::any_of(map.moves.begin(), map.moves.end(), is_cancelled)) return std::nullopt;
  const PendingMove* const pending = map.move_of(shard.from);
  if (pending == nullptr || pending->published || pending->move.from == system_group ||
      (wish.move != MapNumber{} && wish.move != pending->move.number))
    return NoChange::not_cancellable;
  map.moves.push_back({{++map.number, shard, pending->move.to, pending->move.from}});
  map.balancing = false;
  return std::nullopt;
}

std::optional<NoChange> grant(ShardMap& map, const CreateGroup& wish) {
  FlatMap<NodeId, std::size_t> held = replicas_by_node(map), led;
  for (const auto& [id, group] : map.groups) {
    if (group.label == wish.label) return std::nullopt;
    ++led[group.members.front()];
  }
  if (map.groups.size() > group_limit) return NoChange::too_many_groups;
  if (wish.nodes.empty() || wish.replicas == 0) return NoChange::last_replica;
  std::vector<NodeId> members = wish.nodes;
  const auto sort_by = [&members](FlatMap<NodeId, std::size_t>& counts) {
    for (const NodeId member : members) counts.insert(member, 0);
    std::stable_sort(members.begin(), members.end(),
                     [&](NodeId a, NodeId b) { return counts[a] < counts[b]; });
  };
  sort_by(held);
  members.resize(std::min<std::size_t>(members.size(), wish.replicas));
  sort_by(led);
  add_forming(map, {wish.label, std::move(members), false});
  return std::nullopt;
}

std::optional<NoChange> grant(ShardMap& map, const ClaimGroup& wish) {
  if (!map.is_forming(wish.group)) return NoChange::no_such_group;
  form_again(map, wish.group, {wish.founder});
  return std::nullopt;
}

// A copy that the group has yet to drop disappears with the group.
std::optional<NoChange> grant(ShardMap& map, const DeleteGroup& wish) {
  if (wish.group == map_group) return NoChange::no_such_group;
  if (!map.groups.contains(wish.group)) return std::nullopt;
  const auto owns = [&](const auto& shard) { return shard.second.group == wish.group; };
  const auto receives = [&](const PendingMove& one) { return one.move.to == wish.group; };
  if (std::any_of(map.shards.begin(), map.shards.end(), owns) ||
      std::any_of(map.moves.begin(), map.moves.end(), receives))
    return NoChange::owns_shards;
  const bool was_balancing = map.balancing;
  if (const auto refusal = share(map, wish.group, false)) return refusal;
  map.balancing = was_balancing;
  std::erase_if(map.moves, [&](const PendingMove& one) { return one.move.from == wish.group; });
  map.groups.erase(wish.group);
  ++map.number;
  return std::nullopt;
}

std::optional<NoChange> grant(ShardMap& /*map*/, const SetReplicas& wish) {
  return wish.replicas == 0 ? std::optional(NoChange::last_replica) : std::nullopt;
}

std::optional<NoChange> grant(ShardMap& map, const PlaceReplicas& wish) {
  for (const auto& [id, members] : wish.members) {
    if (!map.groups.contains(id)) return NoChange::no_such_group;
    if (members.empty()) return NoChange::last_replica;
  }
  for (const auto& [id, members] : wish.members) {
    const bool is_forming = map.is_forming(id);
    place(map, *map.groups.find(id), members);
    if (is_forming) form_again(map, id, {});
  }
  return std::nullopt;
}

auto pending_move(ShardMap& map, MapNumber number) {
  return std::find_if(map.moves.begin(), map.moves.end(),
                      [number](const PendingMove& one) { return one.move.number == number; });
}

}  // namespace

KeyRange ShardMap::shard_of(const std::string& key) const {
  auto next = shards.lower_bound(key);
  if (next != shards.end() && next->first == key) ++next;
  return {std::prev(next)->first, next == shards.end() ? std::string() : next->first};
}

bool ShardMap::needs(NodeId node) const {
  return std::any_of(groups.begin(), groups.end(), [node](const auto& one) {
    return is_among(one.second.members, node) || is_among(one.second.leaving, node);
  });
}

const PendingMove* ShardMap::move_of(const std::string& first) const {
  const auto found = std::find_if(moves.begin(), moves.end(), [&](const PendingMove& one) {
    return one.move.range.from == first;
  });
  return found == moves.end() ? nullptr : &*found;
}

// A reversal leads to the group that owned the shard before the reversal began.
bool ShardMap::is_reversal(const PendingMove& pending) const {
  const Owner* const owner = shards.find(pending.move.range.from);
  return owner != nullptr && owner->group == pending.move.to && owner->since < pending.move.number;
}

bool ShardMap::is_forming(GroupId group) const {
  const Group* const found = groups.find(group);
  return found != nullptr && found->changed == created_at(group);
}

std::string ShardMap::label_of(GroupId group) const {
  return group == system_group ? "store" : groups.find(group)->label;
}

bool needs_one_store_level(const Wish& wish) { return wish.index() >= Wish(CancelMove{}).index(); }

bool needs_redundancy_level(const Wish& wish) {
  return wish.index() >= Wish(SetReplicas{}).index();
}

std::string_view name_of(NoChange reason) {
  switch (reason) {
    case NoChange::other_number: return "other_number";
    case NoChange::no_such_group: return "no_such_group";
    case NoChange::no_such_key: return "no_such_key";
    case NoChange::moving: return "moving";
    case NoChange::apart: return "apart";
    case NoChange::last_group: return "last_group";
    case NoChange::too_many_shards: return "too_many_shards";
    case NoChange::last_replica: return "last_replica";
    case NoChange::low_level: return "low_level";
    case NoChange::not_cancellable: return "not_cancellable";
    case NoChange::forming: return "forming";
    case NoChange::owns_shards: return "owns_shards";
    case NoChange::too_many_groups: return "too_many_groups";
  }
  return "?";
}

std::optional<NoChange> change(ShardMap& map, const ChangeMap& asked) {
  if (asked.expected != MapNumber{} && asked.expected != map.number) return NoChange::other_number;
  const auto refusal = std::visit([&](const auto& wish) { return grant(map, wish); }, asked.wish);
  // After a claim, the map's number must still identify the new group.
  if (!refusal && !std::holds_alternative<ClaimGroup>(asked.wish)) keep_balancing(map);
  return refusal;
}

void publish(ShardMap& map, MapNumber move) {
  const auto pending = pending_move(map, move);
  if (pending == map.moves.end() || std::exchange(pending->published, true)) return;
  const KeyRange shard = pending->move.range;
  if (!map.is_reversal(*pending)) map.shards[shard.from] = {pending->move.to, move};
  // Of a move and its reversal, only one succeeds.
  std::erase_if(map.moves,
                [&](const PendingMove& one) { return one.move.range == shard && !one.published; });
  ++map.number;
}

void end_move(ShardMap& map, MapNumber move) {
  const auto pending = pending_move(map, move);
  if (pending == map.moves.end() || !pending->published) return;
  if (!map.is_reversal(*pending)) ++map.moved;
  map.moves.erase(pending);
  ++map.number;
  keep_balancing(map);
}

void end_change(ShardMap& map, GroupId group, MapNumber changed) {
  Group* const found = map.groups.find(group);
  if (found == nullptr || found->changed != changed || changed == MapNumber{}) return;
  found->changed = {};
  found->leaving.clear();
  ++map.number;
}

}  // namespace lockstep::groups
