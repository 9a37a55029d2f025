// What a group is asked, by coordinators and by the leaders of other groups, and what it answers.
// A call that changes something is its own entry in the group's log.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <variant>
#include <vector>

#include "core/groups/cut.hpp"
#include "core/groups/moves.hpp"
#include "core/groups/placement.hpp"
#include "core/groups/scans.hpp"
#include "core/groups/usage.hpp"
#include "core/groups/watch_calls.hpp"
#include "core/wire/instantiate.hpp"

namespace lockstep::groups {

// The first command of every group's log; void anywhere else.
struct Found {
  NodeId seat;                   // leads where it can
  std::vector<KeyRange> ranges;  // that it serves
  ShardMap map;                  // of the map group
  static constexpr std::string_view name = "found";
  static constexpr void fields(auto& self, auto&& visit) {
    visit("seat", self.seat);
    visit("ranges", self.ranges);
    visit("map", self.map);
  }
  friend bool operator==(const Found&, const Found&) = default;
};
// Any member of the map group answers, with what it has: a ShardMap, or Done where that is no news.
struct ReadMap {
  MapNumber known = {};
  bool is_fresh = false;  // the leader does, with one that is as new as the call
  static constexpr std::string_view name = "read_map";
  static constexpr void fields(auto& self, auto&& visit) {
    visit("known", self.known);
    visit("is_fresh", self.is_fresh);
  }
  friend bool operator==(const ReadMap&, const ReadMap&) = default;
};
// An entry that does nothing: a group writes a snapshot only where there is a new one.
struct Touch {
  GroupId group;
  static constexpr std::string_view name = "touch";
  static constexpr void fields(auto& self, auto&& visit) { visit("group", self.group); }
  friend bool operator==(const Touch&, const Touch&) = default;
};

// In the log an alternative is its place here: add at the end only.
using Call =
    std::variant<kv::ClientRequest, kv::OpenSession, Found, Touch, ReadMap, ChangeMap, Take, Lend,
                 ReadPiece, Install, Freeze, Publish, Drop, EndMove, Prepare, Decide, Abort, Commit,
                 Forget, Inquire, Release, Scan, Raise, EndLease, Weigh, Place, Placed, AskPlace,
                 Survey, Tick, ReserveRevisions, Subscribe, Recall, CutCall, AskUsage, CheckFence,
                 ReadClock, AskTerm, CheckLock, AskWrites>;

// A command in a group's log. The group is raised to `floor` before it applies the call
// (revision_clock.hpp). The floor is encoded after the call, and omitted if it is 0.
struct LoggedCall {
  Call call;
  kv::Revision floor;
};
// Reads a PackedEntry too.
[[nodiscard]] std::optional<LoggedCall> decode_entry(std::string_view command);

// A compressed LoggedCall, which needs raft::packed_entries_level.
struct PackedEntry {
  static constexpr std::uint8_t marker = 127;  // stands where a Call has its alternative
  std::string patch;                           // with an empty base (patch.hpp)
  static constexpr std::string_view name = "packed_entry";
  static constexpr void fields(const PackedEntry& self, auto&& visit) {
    visit("marker", marker);
    visit("patch", self.patch);
  }
};
static_assert(std::variant_size_v<Call> < PackedEntry::marker);
// Packs procedures and the steps of two-phase commit, whose keys have much in common. Returns
// nothing for other calls, and if no bytes would be saved.
[[nodiscard]] std::optional<PackedEntry> pack_entry(const Call& call, kv::Revision floor);

// The key whose owner a call is for, or else the group. A call without any key names the map group.
using Destination = std::variant<std::string, GroupId>;
[[nodiscard]] Destination destination_of(const Call& call);

// Refusals: ask again, there or elsewhere. The call may have taken effect all the same.

struct NotLeader {
  NodeId leader;  // nobody if unknown
  static constexpr std::string_view name = "not_leader";
  static constexpr void fields(auto& self, auto&& visit) { visit("leader", self.leader); }
  friend bool operator==(const NotLeader&, const NotLeader&) = default;
};
// As far as this group knows; a replica that lags may know less than the asker.
struct Elsewhere {
  KeyRange range;
  Owner owner;
  static constexpr std::string_view name = "elsewhere";
  static constexpr void fields(auto& self, auto&& visit) {
    visit("range", self.range);
    visit("owner", self.owner);
  }
  friend bool operator==(const Elsewhere&, const Elsewhere&) = default;
};
enum class Delay : std::uint8_t { busy, moving, locked };
constexpr std::string_view name_of(Delay delay) {
  return delay == Delay::busy ? "busy" : delay == Delay::moving ? "moving" : "locked";
}
constexpr std::size_t enumerator_count(Delay /*any*/) { return 3; }
struct Later {
  Delay why = Delay::busy;
  static constexpr std::string_view name = "later";
  static constexpr void fields(auto& self, auto&& visit) { visit("why", self.why); }
  friend bool operator==(const Later&, const Later&) = default;
};

// Answers.

struct Done {
  static constexpr std::string_view name = "done";
  static constexpr void fields(auto& /*self*/, auto&& /*visit*/) {}
  friend bool operator==(const Done&, const Done&) = default;
};
struct Pending {
  static constexpr std::string_view name = "pending";
  static constexpr void fields(auto& /*self*/, auto&& /*visit*/) {}
  friend bool operator==(const Pending&, const Pending&) = default;
};
// What the call is about is not there, and the caller has nothing more to do with it.
struct Gone {
  static constexpr std::string_view name = "gone";
  static constexpr void fields(auto& /*self*/, auto&& /*visit*/) {}
  friend bool operator==(const Gone&, const Gone&) = default;
};
struct MapChanged {
  ChangeMap asked;
  MapNumber number;                      // the map's, afterwards
  std::optional<NoChange> refusal = {};  // then it has not
  static constexpr std::string_view name = "map_changed";
  static constexpr void fields(auto& self, auto&& visit) {
    visit("asked", self.asked);
    visit("number", self.number);
    visit("refusal", self.refusal);
  }
  friend bool operator==(const MapChanged&, const MapChanged&) = default;
};
// A replica keeps this to itself, and answers when the transaction is decided.
struct Underway {
  TransactionId id;
  static constexpr std::string_view name = "underway";
  static constexpr void fields(auto& self, auto&& visit) { visit("id", self.id); }
  friend bool operator==(const Underway&, const Underway&) = default;
};

using Outcome = std::variant<NotLeader, Elsewhere, Later, kv::Reply, Done, Pending, Gone, ShardMap,
                             MapChanged, Piece, Prepared, Confirmed, Underway, Scanned, SplitShard,
                             Report, Ticked, CutReply, Usage, ClockReading, VoterTerm, LockChecked>;

}  // namespace lockstep::groups

LOCKSTEP_DECLARE_SERIALISATION(lockstep::groups::Call);
LOCKSTEP_DECLARE_SERIALISATION(lockstep::groups::Outcome);
