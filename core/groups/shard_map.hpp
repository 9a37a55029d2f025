// The map: which group each shard is assigned to, who the members of the groups are, and the moves
// that are under way. It is the state of the group `map`.
//
// It says what shall be. What is served, each group's own log decides (shards.hpp), so an old map
// costs a detour and never a wrong answer. Groups know ranges of keys and no shards: a split or a
// merge changes the map alone. A shard is in one move at a time, and stays as it is meanwhile.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <variant>
#include <vector>

#include "core/groups/keys.hpp"

namespace lockstep::groups {

// Each coordinator holds the whole map, and a message carries it.
inline constexpr std::size_t most_shards = 16384;
inline constexpr std::size_t group_limit = 4096;  // not counting the map's group

// A group that is created after bootstrap takes its id from the map's number, so no id is reused.
inline constexpr std::uint32_t created_ids = 1U << 16;
[[nodiscard]] constexpr GroupId group_created_at(MapNumber number) {
  return GroupId(created_ids + static_cast<std::uint32_t>(number.value()));
}
[[nodiscard]] constexpr MapNumber created_at(GroupId group) {
  return MapNumber(group.value() > created_ids ? group.value() - created_ids : 1);
}

struct Group {
  std::string label;
  std::vector<NodeId> members;  // the first one leads where it can
  bool joined = true;           // balancing gives it a share
  MapNumber changed = {};       // the members are others since then, and the group's log lacks that
  std::vector<NodeId> leaving = {};  // may be members until it has it
  static constexpr std::string_view name = "group";
  static constexpr void fields(auto& self, auto&& visit) {
    visit("label", self.label);
    visit("members", self.members);
    visit("joined", self.joined);
    visit("changed", self.changed);
    visit("leaving", self.leaving);
  }
  friend bool operator==(const Group&, const Group&) = default;
};

struct Owner {
  GroupId group;
  MapNumber since;  // of two owners of a key the higher number is the later one; 0: none is known
  static constexpr std::string_view name = "owner";
  static constexpr void fields(auto& self, auto&& visit) {
    visit("group", self.group);
    visit("since", self.since);
  }
  friend bool operator==(const Owner&, const Owner&) = default;
};

struct Move {
  MapNumber number;
  KeyRange range;
  GroupId from, to;
  static constexpr std::string_view name = "move";
  static constexpr void fields(auto& self, auto&& visit) {
    visit("number", self.number);
    visit("range", self.range);
    visit("from", self.from);
    visit("to", self.to);
  }
  friend bool operator==(const Move&, const Move&) = default;
};

struct PendingMove {
  Move move;
  bool published = false;  // the new owner serves it, and the old one has yet to drop its copy
  static constexpr std::string_view name = "pending_move";
  static constexpr void fields(auto& self, auto&& visit) {
    visit("move", self.move);
    visit("published", self.published);
  }
  friend bool operator==(const PendingMove&, const PendingMove&) = default;
};

struct ShardMap {
  MapNumber number;
  FlatMap<GroupId, Group> groups;
  FlatMap<std::string, Owner> shards;  // by their first keys, of which one is empty
  std::vector<PendingMove> moves;
  bool balancing = false;  // moves begin by themselves until the shares are even
  std::uint64_t split_bytes =
      0;                    // a shard that weighs more is split, and shares are evened; 0: never
  std::uint64_t moved = 0;  // shards, so far
  static constexpr std::string_view name = "shard_map";
  static constexpr void fields(auto& self, auto&& visit) {
    visit("number", self.number);
    visit("groups", self.groups);
    visit("shards", self.shards);
    visit("moves", self.moves);
    visit("balancing", self.balancing);
    visit("split_bytes", self.split_bytes);
    visit("moved", self.moved);
  }
  friend bool operator==(const ShardMap&, const ShardMap&) = default;

  // The shard that the key is in. REQUIRES: number > 0.
  [[nodiscard]] KeyRange shard_of(const std::string& key) const;
  // Whether some group has that node for a member, or may still have.
  [[nodiscard]] bool needs(NodeId node) const;
  // Null where the shard with this first key is not moving.
  [[nodiscard]] const PendingMove* move_of(const std::string& first) const;
  // Whether this entry of `moves` undoes a cancelled move. Its `from` is that move's target.
  [[nodiscard]] bool is_reversal(const PendingMove& pending) const;
  // Whether the group was created and does not have its members yet. It cannot receive shards.
  [[nodiscard]] bool is_forming(GroupId group) const;
  // REQUIRES: a group of the map, or the system group.
  [[nodiscard]] std::string label_of(GroupId group) const;
};

// What an operator wishes. Asking again for what is so already changes nothing, and is no error.

struct MoveShard {
  std::string key;  // any of its keys
  GroupId to;
  static constexpr std::string_view name = "move_shard";
  static constexpr void fields(auto& self, auto&& visit) {
    visit("key", self.key);
    visit("to", self.to);
  }
  friend bool operator==(const MoveShard&, const MoveShard&) = default;
};
// A shard shall begin at this key.
struct SplitShard {
  std::string key;
  static constexpr std::string_view name = "split_shard";
  static constexpr void fields(auto& self, auto&& visit) { visit("key", self.key); }
  friend bool operator==(const SplitShard&, const SplitShard&) = default;
};
// None shall: it becomes part of the one before.
struct MergeShards {
  std::string key;
  static constexpr std::string_view name = "merge_shards";
  static constexpr void fields(auto& self, auto&& visit) { visit("key", self.key); }
  friend bool operator==(const MergeShards&, const MergeShards&) = default;
};
// The group shall have a share, or none; shards move accordingly.
struct JoinGroup {
  GroupId group;
  static constexpr std::string_view name = "join_group";
  static constexpr void fields(auto& self, auto&& visit) { visit("group", self.group); }
  friend bool operator==(const JoinGroup&, const JoinGroup&) = default;
};
struct LeaveGroup {
  GroupId group;
  static constexpr std::string_view name = "leave_group";
  static constexpr void fields(auto& self, auto&& visit) { visit("group", self.group); }
  friend bool operator==(const LeaveGroup&, const LeaveGroup&) = default;
};
struct Balance {
  static constexpr std::string_view name = "balance";
  static constexpr void fields(auto& /*self*/, auto&& /*visit*/) {}
  friend bool operator==(const Balance&, const Balance&) = default;
};
// Of any group, the map's too.
struct AddReplica {
  GroupId group;
  NodeId node;
  static constexpr std::string_view name = "add_replica";
  static constexpr void fields(auto& self, auto&& visit) {
    visit("group", self.group);
    visit("node", self.node);
  }
  friend bool operator==(const AddReplica&, const AddReplica&) = default;
};
struct RemoveReplica {
  GroupId group;
  NodeId node;
  static constexpr std::string_view name = "remove_replica";
  static constexpr void fields(auto& self, auto&& visit) {
    visit("group", self.group);
    visit("node", self.node);
  }
  friend bool operator==(const RemoveReplica&, const RemoveReplica&) = default;
};
// Each of its replicas goes to that one of the others which has fewest, or, where all have one of
// that group, away.
struct Vacate {
  NodeId node;
  std::vector<NodeId> others;
  static constexpr std::string_view name = "vacate";
  static constexpr void fields(auto& self, auto&& visit) {
    visit("node", self.node);
    visit("others", self.others);
  }
  friend bool operator==(const Vacate&, const Vacate&) = default;
};
// The remaining changes need one_store_level.

// Also stops balancing. A move whose shard is already frozen finishes instead.
struct CancelMove {
  std::string key;      // any key of the shard
  MapNumber move = {};  // only this move; 0: any
  static constexpr std::string_view name = "cancel_move";
  static constexpr void fields(auto& self, auto&& visit) {
    visit("key", self.key);
    visit("move", self.move);
  }
  friend bool operator==(const CancelMove&, const CancelMove&) = default;
};
// Adds a spare group, on those of `nodes` that hold the fewest replicas.
struct CreateGroup {
  std::string label;
  std::vector<NodeId> nodes;
  std::uint32_t replicas = 3;
  static constexpr std::string_view name = "create_group";
  static constexpr void fields(auto& self, auto&& visit) {
    visit("label", self.label);
    visit("nodes", self.nodes);
    visit("replicas", self.replicas);
  }
  friend bool operator==(const CreateGroup&, const CreateGroup&) = default;
};
// Sent by the map's leader, which then starts the forming group with itself as the only voter. The
// group gets a new id, so that no id is ever started twice and a failed attempt counts as deleted.
struct ClaimGroup {
  GroupId group;
  NodeId founder;
  static constexpr std::string_view name = "claim_group";
  static constexpr void fields(auto& self, auto&& visit) {
    visit("group", self.group);
    visit("founder", self.founder);
  }
  friend bool operator==(const ClaimGroup&, const ClaimGroup&) = default;
};
// The group must own no shard. It need not be available.
struct DeleteGroup {
  GroupId group;
  static constexpr std::string_view name = "delete_group";
  static constexpr void fields(auto& self, auto&& visit) { visit("group", self.group); }
  friend bool operator==(const DeleteGroup&, const DeleteGroup&) = default;
};
// The remaining changes need raft::redundancy_level (replica_policy.hpp).

// Sets the desired number of replicas.
struct SetReplicas {
  std::uint32_t replicas = 3;
  bool is_initial = false;                      // has no effect once a number is set
  FlatMap<GroupId, std::uint32_t> manual = {};  // used only with the first number
  static constexpr std::string_view name = "set_replicas";
  static constexpr void fields(auto& self, auto&& visit) {
    visit("replicas", self.replicas);
    visit("is_initial", self.is_initial);
    visit("manual", self.manual);
  }
  friend bool operator==(const SetReplicas&, const SetReplicas&) = default;
};
// One step of the controller (replica_controller.hpp).
struct PlaceReplicas {
  FlatMap<GroupId, std::vector<NodeId>> members;
  std::vector<NodeId> departed = {};  // former members that the policy still excludes
  static constexpr std::string_view name = "place_replicas";
  static constexpr void fields(auto& self, auto&& visit) {
    visit("members", self.members);
    visit("departed", self.departed);
  }
  friend bool operator==(const PlaceReplicas&, const PlaceReplicas&) = default;
};
using Wish = std::variant<MoveShard, SplitShard, MergeShards, JoinGroup, LeaveGroup, Balance,
                          AddReplica, RemoveReplica, Vacate, CancelMove, CreateGroup, ClaimGroup,
                          DeleteGroup, SetReplicas, PlaceReplicas>;
[[nodiscard]] bool needs_one_store_level(const Wish& wish);
[[nodiscard]] bool needs_redundancy_level(const Wish& wish);

struct ChangeMap {
  Wish wish;
  MapNumber expected = {};  // only if this is the map's number; 0: whatever it is
  static constexpr std::string_view name = "change_map";
  static constexpr void fields(auto& self, auto&& visit) {
    visit("wish", self.wish);
    visit("expected", self.expected);
  }
  friend bool operator==(const ChangeMap&, const ChangeMap&) = default;
};

enum class NoChange : std::uint8_t {
  other_number,   // than the expected one: read the map again
  no_such_group,  // that can hold shards
  no_such_key,    // it is empty or too long
  moving,         // wait until that has ended
  apart,          // the two shards are in different groups: move one first
  last_group,     // that has a share
  too_many_shards,
  last_replica,
  low_level,  // of the cluster
  not_cancellable,
  forming,
  owns_shards,
  too_many_groups
};
[[nodiscard]] std::string_view name_of(NoChange reason);
constexpr std::size_t enumerator_count(NoChange /*any*/) { return 13; }

// REQUIRES, of all four: map.number > 0.
[[nodiscard]] std::optional<NoChange> change(ShardMap& map, const ChangeMap& asked);
// The steps of a move that the map takes; nothing happens where it is not their turn.
void publish(ShardMap& map, MapNumber move);
void end_move(ShardMap& map, MapNumber move);
// The group's log has the members that it was given at that number.
void end_change(ShardMap& map, GroupId group, MapNumber changed);

}  // namespace lockstep::groups
