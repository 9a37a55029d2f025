// Questions about a range of keys, which several groups may share. Each is asked for its part, and
// a Walk (walk.hpp) puts the answers together.
//
// Revisions are Lamport's clocks: a group counts its own, and goes on above any that a key or a
// transaction brings along. So those of a key ascend wherever it goes, and a transaction has one
// for all its writes. A position in several groups is one revision too: each of them is raised to
// it, and all that they do afterwards is above it. The revision clock (revision_clock.hpp) also
// orders the revisions of different groups by real time.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <variant>

#include "core/groups/keys.hpp"
#include "core/kv/operation.hpp"

namespace lockstep::groups {

// Nothing but the revision.
struct AskRevision {
  static constexpr std::string_view name = "ask_revision";
  static constexpr void fields(auto& /*self*/, auto&& /*visit*/) {}
  friend bool operator==(const AskRevision&, const AskRevision&) = default;
};
// A kv::Page of most_leased keys at most, and one more where there are others.
struct KeysOf {
  kv::LeaseId lease;
  static constexpr std::string_view name = "keys_of";
  static constexpr void fields(auto& self, auto&& visit) { visit("lease", self.lease); }
  friend bool operator==(const KeysOf&, const KeysOf&) = default;
};
inline constexpr std::uint32_t most_leased = 1000;

// Of a kv::Range the detail and the limit count, and its page names its last key whatever the
// detail; of a kv::Follow the revision.
using Question = std::variant<AskRevision, kv::Range, kv::Follow, KeysOf>;

// A read, at the owner of the first key: Scanned, or Pending while its revision is below the floor.
struct Scan {
  KeyRange range;
  kv::Revision floor;
  Question question;
  static constexpr std::string_view name = "scan";
  static constexpr void fields(auto& self, auto&& visit) {
    visit("range", self.range);
    visit("floor", self.floor);
    visit("question", self.question);
  }
  friend bool operator==(const Scan&, const Scan&) = default;
};
struct Scanned {
  GroupId group;
  std::string to;  // where the part ends that it speaks of
  kv::Revision revision;
  kv::Result result;
  static constexpr std::string_view name = "scanned";
  static constexpr void fields(auto& self, auto&& visit) {
    visit("group", self.group);
    visit("to", self.to);
    visit("revision", self.revision);
    visit("result", self.result);
  }
  friend bool operator==(const Scanned&, const Scanned&) = default;
};
// To the owner of the key.
struct Raise {
  std::string key;
  kv::Revision to;
  static constexpr std::string_view name = "raise";
  static constexpr void fields(auto& self, auto&& visit) {
    visit("key", self.key);
    visit("to", self.to);
  }
  friend bool operator==(const Raise&, const Raise&) = default;
};

// Leases are kept elsewhere, and a group knows only which keys are whose. This one has ended: those
// go that the group can write. Pending while it has others.
struct EndLease {
  GroupId group;
  kv::LeaseId lease;
  bool has_expired = false;
  static constexpr std::string_view name = "end_lease";
  static constexpr void fields(auto& self, auto&& visit) {
    visit("group", self.group);
    visit("lease", self.lease);
    visit("has_expired", self.has_expired);
  }
  friend bool operator==(const EndLease&, const EndLease&) = default;
};

// To the owner of a shard: Done, or, where it weighs more, a SplitShard behind half of so much.
// If the rest would still be too heavy, the split takes that half from the end instead.
struct Weigh {
  KeyRange range;
  std::uint64_t bytes = 0;
  static constexpr std::string_view name = "weigh";
  static constexpr void fields(auto& self, auto&& visit) {
    visit("range", self.range);
    visit("bytes", self.bytes);
  }
  friend bool operator==(const Weigh&, const Weigh&) = default;
};

}  // namespace lockstep::groups
