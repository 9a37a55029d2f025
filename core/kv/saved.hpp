// The state of a store in pieces, as a snapshot holds it.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <variant>
#include <vector>

#include "core/base/describe.hpp"
#include "core/base/time.hpp"
#include "core/kv/fences.hpp"
#include "core/kv/ids.hpp"
#include "core/kv/operation.hpp"
#include "core/raft/types.hpp"
#include "core/wire/instantiate.hpp"

namespace lockstep::kv {

// What a refused compare-and-set saw: the first bytes of a version of a value (versions.hpp).
struct Sight {
  std::uint64_t version = 0;
  std::uint64_t size = 0;
  static constexpr std::string_view name = "sight";
  static constexpr void fields(auto& self, auto&& visit) {
    visit("version", self.version);
    visit("size", self.size);
  }
  friend bool operator==(const Sight&, const Sight&) = default;
};

// Committed, with a sight in place of each value.
struct SeenItem {
  Sight sight;  // none where the revision is 0
  Revision revision;
  LeaseId lease;
  static constexpr std::string_view name = "seen_item";
  static constexpr void fields(auto& self, auto&& visit) {
    visit("sight", self.sight);
    visit("revision", self.revision);
    visit("lease", self.lease);
  }
  friend bool operator==(const SeenItem&, const SeenItem&) = default;
};
struct KeptCommit {
  Revision revision;
  bool succeeded = true;
  std::vector<SeenItem> seen;
  static constexpr std::string_view name = "kept_commit";
  static constexpr void fields(auto& self, auto&& visit) {
    visit("revision", self.revision);
    visit("succeeded", self.succeeded);
    visit("seen", self.seen);
  }
  friend bool operator==(const KeptCommit&, const KeptCommit&) = default;
};

// The answer to a write, for whoever asks again: its result without the value that a refused
// compare-and-set found; Missing: that found none.
struct KeptAnswer {
  Serial serial;
  std::variant<Done, Swapped, Missing, Sight, Issued, FencedOut, KeptCommit, Refused> result;
  static constexpr std::string_view name = "kept_answer";
  static constexpr void fields(auto& self, auto&& visit) {
    visit("serial", self.serial);
    visit("result", self.result);
  }
  friend bool operator==(const KeptAnswer&, const KeptAnswer&) = default;
};
struct Session {
  raft::LogIndex last_used;
  Serial acknowledged_below;
  // Serials ascend. Acknowledged ones may linger at the front until they are the larger half.
  std::vector<KeptAnswer> answers;
  std::optional<Duration> idle_since = {};  // the log's time at the first tick after its last use
  static constexpr std::string_view name = "session";
  static constexpr void fields(auto& self, auto&& visit) {
    visit("last_used", self.last_used);
    visit("acknowledged_below", self.acknowledged_below);
    visit("answers", self.answers);
    visit("idle_since", self.idle_since);
  }
  friend bool operator==(const Session&, const Session&) = default;
};

struct SavedValue {
  std::string key, value;
  static constexpr std::string_view name = "saved_value";
  static constexpr void fields(auto& self, auto&& visit) {
    visit("key", self.key);
    visit("value", self.value);
  }
  friend bool operator==(const SavedValue&, const SavedValue&) = default;
};
struct SavedSession {
  SessionId id;
  Session session;
  static constexpr std::string_view name = "saved_session";
  static constexpr void fields(auto& self, auto&& visit) {
    visit("id", self.id);
    visit("session", self.session);
  }
  friend bool operator==(const SavedSession&, const SavedSession&) = default;
};
struct SavedVersion {
  std::uint64_t number = 0;
  std::string key;
  std::optional<std::string> text;  // none: it begins the value in the store
  std::uint64_t longest = 0;        // of its sights
  std::uint64_t sights = 0;         // 0: it is gone, and was the latest
  static constexpr std::string_view name = "saved_version";
  static constexpr void fields(auto& self, auto&& visit) {
    visit("number", self.number);
    visit("key", self.key);
    visit("text", self.text);
    visit("longest", self.longest);
    visit("sights", self.sights);
  }
  friend bool operator==(const SavedVersion&, const SavedVersion&) = default;
};
struct SavedTime {
  Duration time;  // the log's
  static constexpr std::string_view name = "saved_time";
  static constexpr void fields(auto& self, auto&& visit) { visit("time", self.time); }
  friend bool operator==(const SavedTime&, const SavedTime&) = default;
};
struct GuardedValue {
  fencing::Token token;              // of the action that wrote it
  std::optional<std::string> value;  // none: deleted
  static constexpr std::string_view name = "guarded_value";
  static constexpr void fields(auto& self, auto&& visit) {
    visit("token", self.token);
    visit("value", self.value);
  }
  friend bool operator==(const GuardedValue&, const GuardedValue&) = default;
};

struct SavedGuarded {
  std::string key;
  GuardedValue kept;
  static constexpr std::string_view name = "saved_guarded";
  static constexpr void fields(auto& self, auto&& visit) {
    visit("key", self.key);
    visit("kept", self.kept);
  }
  friend bool operator==(const SavedGuarded&, const SavedGuarded&) = default;
};

// How far the guarded values of single members are taken over.
struct TakenOver {
  std::vector<NodeId> from;  // who has brought all; ascending
  bool ended = false;
  static constexpr std::string_view name = "taken_over";
  static constexpr void fields(auto& self, auto&& visit) {
    visit("from", self.from);
    visit("ended", self.ended);
  }
  friend bool operator==(const TakenOver&, const TakenOver&) = default;
};

// What follows is written from raft::revisions_level on.

// It precedes all stamps. Below cluster level 5 it must also follow all values.
struct SavedRevisions {
  Revision since;
  static constexpr std::string_view name = "saved_revisions";
  static constexpr void fields(auto& self, auto&& visit) { visit("since", self.since); }
  friend bool operator==(const SavedRevisions&, const SavedRevisions&) = default;
};
struct Stamp {
  Revision revision;
  LeaseId lease;
  TokenId owner;  // who wrote it last
  static constexpr std::string_view name = "stamp";
  static constexpr void fields(auto& self, auto&& visit) {
    visit("revision", self.revision);
    visit("lease", self.lease);
    visit("owner", self.owner);
  }
  friend bool operator==(const Stamp&, const Stamp&) = default;
};
struct SavedStamp {
  std::string key;
  Stamp stamp;
  static constexpr std::string_view name = "saved_stamp";
  static constexpr void fields(auto& self, auto&& visit) {
    visit("key", self.key);
    visit("stamp", self.stamp);
  }
  friend bool operator==(const SavedStamp&, const SavedStamp&) = default;
};
struct Lease {
  Duration ttl;  // 0: it is over, and goes with the next tick
  TokenId owner;
  std::optional<Duration> ends = {};  // in the log's time; none: no tick came since its renewal
  static constexpr std::string_view name = "lease";
  static constexpr void fields(auto& self, auto&& visit) {
    visit("ttl", self.ttl);
    visit("owner", self.owner);
    visit("ends", self.ends);
  }
  friend bool operator==(const Lease&, const Lease&) = default;
};
struct SavedLease {
  LeaseId id;
  Lease lease;
  static constexpr std::string_view name = "saved_lease";
  static constexpr void fields(auto& self, auto&& visit) {
    visit("id", self.id);
    visit("lease", self.lease);
  }
  friend bool operator==(const SavedLease&, const SavedLease&) = default;
};
struct SavedToken {
  TokenId id;  // anybody: no token, only the word that the store is closed
  Token token;
  static constexpr std::string_view name = "saved_token";
  static constexpr void fields(auto& self, auto&& visit) {
    visit("id", self.id);
    visit("token", self.token);
  }
  friend bool operator==(const SavedToken&, const SavedToken&) = default;
};
struct SavedOwner {
  SessionId session;
  TokenId owner;
  static constexpr std::string_view name = "saved_owner";
  static constexpr void fields(auto& self, auto&& visit) {
    visit("session", self.session);
    visit("owner", self.owner);
  }
  friend bool operator==(const SavedOwner&, const SavedOwner&) = default;
};

// Written from raft::bound_leases_level on, at least once in every snapshot.
struct SavedBoundLeases {
  std::vector<LeaseId> leases;
  static constexpr std::string_view name = "saved_bound_leases";
  static constexpr void fields(auto& self, auto&& visit) { visit("leases", self.leases); }
  friend bool operator==(const SavedBoundLeases&, const SavedBoundLeases&) = default;
};

// Written once a handover has begun (handover.hpp).
struct SavedHandover {
  std::string bootstrap;
  Revision frozen_at;
  static constexpr std::string_view name = "saved_handover";
  static constexpr void fields(auto& self, auto&& visit) {
    visit("bootstrap", self.bootstrap);
    visit("frozen_at", self.frozen_at);
  }
  friend bool operator==(const SavedHandover&, const SavedHandover&) = default;
};
struct SavedTailKey {
  std::string key;
  Revision changed_at;
  static constexpr std::string_view name = "saved_tail_key";
  static constexpr void fields(auto& self, auto&& visit) {
    visit("key", self.key);
    visit("changed_at", self.changed_at);
  }
  friend bool operator==(const SavedTailKey&, const SavedTailKey&) = default;
};

// Written to snapshots, but not to backups, once the log has reached BeginLeaseRefunds.
struct SavedLeaseRefunds {
  static constexpr std::string_view name = "saved_lease_refunds";
  static constexpr void fields(auto&, auto&&) {}
  friend bool operator==(const SavedLeaseRefunds&, const SavedLeaseRefunds&) = default;
};

// From raft::redundancy_level on, this alone is the last part of a snapshot. It belongs to the
// writer's feed (change_summary.hpp), and not to the replicated state.
struct SavedDeletions {
  Revision since;
  std::vector<std::pair<std::string, Revision>> keys;  // each key's latest deletion after `since`
  static constexpr std::string_view name = "saved_deletions";
  static constexpr void fields(auto& self, auto&& visit) {
    visit("since", self.since);
    visit("keys", self.keys);
  }
  friend bool operator==(const SavedDeletions&, const SavedDeletions&) = default;
};

using Saved =
    std::variant<SavedValue, SavedSession, SavedVersion, SavedTime, Fences, SavedGuarded, TakenOver,
                 SavedRevisions, SavedStamp, SavedLease, SavedToken, SavedOwner, SavedBoundLeases,
                 SavedHandover, SavedTailKey, SavedLeaseRefunds, SavedDeletions>;

}  // namespace lockstep::kv

LOCKSTEP_DECLARE_SERIALISATION(lockstep::kv::Saved);
