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
  std::vector<NodeId> members = group->members;
  if (!is_among(members, wish.node)) members.push_back(wish.node);
  place(map, *group, std::move(members));
  return std::nullopt;
}

std::optional<NoChange> grant(ShardMap& map, const RemoveReplica& wish) {
  Group* const group = map.groups.find(wish.group);
  if (group == nullptr) return NoChange::no_such_group;
  std::vector<NodeId> members = group->members;
  std::erase(members, wish.node);
  if (members.empty()) return NoChange::last_replica;
  place(map, *group, std::move(members));
  return std::nullopt;
}

std::optional<NoChange> grant(ShardMap& map, const Vacate& wish) {
  const auto is_another = [&](NodeId node) { return node != wish.node; };
  if (std::none_of(wish.others.begin(), wish.others.end(), is_another))
    return NoChange::last_replica;
  FlatMap<NodeId, std::size_t> held;
  for (const auto& one : map.groups) {
    for (const NodeId member : one.second.members) ++held[member];
  }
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
    place(map, one.second, std::move(members));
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
  }
  return "?";
}

std::optional<NoChange> change(ShardMap& map, const ChangeMap& asked) {
  if (asked.expected != MapNumber{} && asked.expected != map.number) return NoChange::other_number;
  const auto refusal = std::visit([&](const auto& wish) { return grant(map, wish); }, asked.wish);
  if (!refusal) keep_balancing(map);
  return refusal;
}

void publish(ShardMap& map, MapNumber move) {
  const auto pending = pending_move(map, move);
  if (pending == map.moves.end() || std::exchange(pending->published, true)) return;
  map.shards[pending->move.range.from] = {pending->move.to, move};
  ++map.number;
}

void end_move(ShardMap& map, MapNumber move) {
  const auto pending = pending_move(map, move);
  if (pending == map.moves.end() || !pending->published) return;
  map.moves.erase(pending);
  ++map.moved;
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
