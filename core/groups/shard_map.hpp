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
using Wish = std::variant<MoveShard, SplitShard, MergeShards, JoinGroup, LeaveGroup, Balance,
                          AddReplica, RemoveReplica, Vacate>;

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
  last_replica
};
[[nodiscard]] std::string_view name_of(NoChange reason);
constexpr std::size_t enumerator_count(NoChange /*any*/) { return 8; }

// REQUIRES, of all four: map.number > 0.
[[nodiscard]] std::optional<NoChange> change(ShardMap& map, const ChangeMap& asked);
// The steps of a move that the map takes; nothing happens where it is not their turn.
void publish(ShardMap& map, MapNumber move);
void end_move(ShardMap& map, MapNumber move);
// The group's log has the members that it was given at that number.
void end_change(ShardMap& map, GroupId group, MapNumber changed);

}  // namespace lockstep::groups
