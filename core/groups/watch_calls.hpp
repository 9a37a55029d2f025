// The calls that order writes across groups (revision_clock.hpp) and that push changes to watches
// (subscriptions.hpp). Nodes send them from one_store_level on.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "core/groups/keys.hpp"
#include "core/kv/operation.hpp"
#include "core/raft/configuration.hpp"

namespace lockstep::groups {

// Asks the leader of the map group for `count` revisions above `floor` and above all earlier ones.
struct Tick {
  kv::Revision floor;
  std::uint64_t count = 0;
  raft::Member voter = {};  // the caller's replica of the map group, if it has one
  raft::Term term = {};     // of that replica
  static constexpr std::string_view name = "tick";
  static constexpr void fields(auto& self, auto&& visit) {
    visit("floor", self.floor);
    visit("count", self.count);
    visit("voter", self.voter);
    visit("term", self.term);
  }
  friend bool operator==(const Tick&, const Tick&) = default;
};
// The revisions above `base`, up to `base + count`.
struct Ticked {
  kv::Revision base;
  std::uint64_t count = 0;
  static constexpr std::string_view name = "ticked";
  static constexpr void fields(auto& self, auto&& visit) {
    visit("base", self.base);
    visit("count", self.count);
  }
  friend bool operator==(const Ticked&, const Ticked&) = default;
};
// Like a Tick, but the leader answers at once with a ClockReading, which the caller has to confirm
// (clock_reader.hpp). This call and AskTerm need raft::redundancy_level.
struct ReadClock {
  kv::Revision floor;
  std::uint64_t count = 0;
  static constexpr std::string_view name = "read_clock";
  static constexpr void fields(auto& self, auto&& visit) {
    visit("floor", self.floor);
    visit("count", self.count);
  }
  friend bool operator==(const ReadClock&, const ReadClock&) = default;
};
// Any replica of the map group answers with a VoterTerm.
struct AskTerm {
  static constexpr std::string_view name = "ask_term";
  static constexpr void fields(auto& /*self*/, auto&& /*visit*/) {}
  friend bool operator==(const AskTerm&, const AskTerm&) = default;
};
struct VoterTerm {
  raft::Member voter;
  raft::Term term;
  static constexpr std::string_view name = "voter_term";
  static constexpr void fields(auto& self, auto&& visit) {
    visit("voter", self.voter);
    visit("term", self.term);
  }
  friend bool operator==(const VoterTerm&, const VoterTerm&) = default;
};
struct ClockReading {
  Ticked revisions;
  VoterTerm leader;
  Seats voters;  // of the leader's configuration
  Seats outgoing;
  static constexpr std::string_view name = "clock_reading";
  static constexpr void fields(auto& self, auto&& visit) {
    visit("revisions", self.revisions);
    visit("leader", self.leader);
    visit("voters", self.voters);
    visit("outgoing", self.outgoing);
  }
  friend bool operator==(const ClockReading&, const ClockReading&) = default;
};
// An entry of the map group. The clock may run up to here, and the next leader starts here.
struct ReserveRevisions {
  kv::Revision upto;
  static constexpr std::string_view name = "reserve_revisions";
  static constexpr void fields(auto& self, auto&& visit) { visit("upto", self.upto); }
  friend bool operator==(const ReserveRevisions&, const ReserveRevisions&) = default;
};

// Asks the owner of the first key for the changes of a range. The answer is a Scanned.
struct Subscribe {
  KeyRange range;
  std::string prefix;  // of all keys in the range
  kv::Revision after;
  kv::Revision floor = {};  // the group is raised to it; an empty answer waits for that
  bool waits = false;       // for a change, up to Config::patience()
  static constexpr std::string_view name = "subscribe";
  static constexpr void fields(auto& self, auto&& visit) {
    visit("range", self.range);
    visit("prefix", self.prefix);
    visit("after", self.after);
    visit("floor", self.floor);
    visit("waits", self.waits);
  }
  friend bool operator==(const Subscribe&, const Subscribe&) = default;
};

// A request that is answered like a kv::Follow, once there is a change or after Config::patience().
struct AwaitChanges {
  kv::Serial serial;
  kv::Follow follow;
  static constexpr std::string_view name = "await_changes";
  static constexpr void fields(auto& self, auto&& visit) {
    visit("serial", self.serial);
    visit("follow", self.follow);
  }
  friend bool operator==(const AwaitChanges&, const AwaitChanges&) = default;
};

}  // namespace lockstep::groups
