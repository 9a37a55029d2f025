// Transactions over groups: two-phase commit whose every step is an entry of some group's log
// (Gray and Lamport, 2006; Spanner: Corbett and others, 2012).
//
// The owner of a transaction's first key is its home. It writes the transaction down, locks the
// keys in ascending order wherever they are, so that no two wait for each other, and decides. The
// decision is the moment of effect: nobody reads a key while it is locked. Then the writes are
// handed out, and when all are confirmed the home forgets. What is not written down at its home has
// no more writes to hand out (presumed abort), which is how a lock that was left over is released.
#pragma once

#include <compare>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "core/groups/keys.hpp"
#include "core/kv/store.hpp"

namespace lockstep::groups {

// Never used twice: a client that asks again after an abort begins another one.
struct TransactionId {
  std::string home;  // its first key
  GroupId group;     // that wrote it down,
  kv::Revision at;   // and when
  static constexpr std::string_view name = "transaction_id";
  static constexpr void fields(auto& self, auto&& visit) {
    visit("home", self.home);
    visit("group", self.group);
    visit("at", self.at);
  }
  friend bool operator==(const TransactionId&, const TransactionId&) = default;
  friend std::strong_ordering operator<=>(const TransactionId&, const TransactionId&) = default;
};

struct Lock {
  TransactionId holder;
  // When it was taken. A late Prepare may lock the key again after its Commit, under another one.
  kv::Revision ticket;
  static constexpr std::string_view name = "lock";
  static constexpr void fields(auto& self, auto&& visit) {
    visit("holder", self.holder);
    visit("ticket", self.ticket);
  }
  friend bool operator==(const Lock&, const Lock&) = default;
};

// How a write with a kv::Budget changes the space that one key takes.
struct Charge {
  kv::TokenId owner;
  std::uint64_t added = 0;
  kv::Amount freed = {};
  static constexpr std::string_view name = "charge";
  static constexpr void fields(auto& self, auto&& visit) {
    visit("owner", self.owner);
    visit("added", self.added);
    visit("freed", self.freed);
  }
  friend bool operator==(const Charge&, const Charge&) = default;
};

// What becomes of one locked key.
struct Intent {
  std::string key;
  kv::Revision ticket;
  bool writes = false;
  std::optional<std::string> value = {};  // none: it is deleted
  kv::Revision revision = {};             // of the transaction: above all its tickets
  kv::LeaseId lease = {};
  Charge charge = {};
  // The value is a patch of the key's value under the lock (patch.hpp). This needs
  // raft::packed_entries_level.
  bool is_patch = false;
  static constexpr std::string_view name = "intent";
  static constexpr void fields(auto& self, auto&& visit) {
    visit("key", self.key);
    kv::visit_extended(visit, "ticket", self.ticket, "is_patch", self.is_patch);
    visit("writes", self.writes);
    visit("value", self.value);
    visit("revision", self.revision);
    kv::visit_extended(visit, "lease", self.lease, "charge", self.charge);
  }
  friend bool operator==(const Intent&, const Intent&) = default;

  // A value without `writes` is appended to the key.
  [[nodiscard]] bool appends() const { return !writes && value.has_value(); }
};

struct OpenTransaction {
  kv::ClientRequest request;
  std::vector<Intent> decision = {};  // keys ascend; empty: it is not decided
  static constexpr std::string_view name = "open_transaction";
  static constexpr void fields(auto& self, auto&& visit) {
    visit("request", self.request);
    visit("decision", self.decision);
  }
  friend bool operator==(const OpenTransaction&, const OpenTransaction&) = default;
};

// To the owner of the first key, who locks as many as it can, from the front: Prepared.
struct Prepare {
  TransactionId id;
  std::vector<std::string> keys;
  static constexpr std::string_view name = "prepare";
  static constexpr void fields(auto& self, auto&& visit) {
    visit("id", self.id);
    visit("keys", self.keys);
  }
  friend bool operator==(const Prepare&, const Prepare&) = default;
};
struct LockedKey {
  kv::Item item;  // with its key
  kv::Revision ticket;
  std::uint64_t weight = 0;  // of all that its group has
  kv::TokenId owner = {};
  static constexpr std::string_view name = "locked_key";
  static constexpr void fields(auto& self, auto&& visit) {
    visit("item", self.item);
    visit("ticket", self.ticket);
    kv::visit_extended(visit, "weight", self.weight, "owner", self.owner);
  }
  friend bool operator==(const LockedKey&, const LockedKey&) = default;
};
struct Prepared {
  std::vector<LockedKey> keys;
  static constexpr std::string_view name = "prepared";
  static constexpr void fields(auto& self, auto&& visit) { visit("keys", self.keys); }
  friend bool operator==(const Prepared&, const Prepared&) = default;
};

// To the system group, which grants the election's fencing tokens. The home asks while it holds all
// locks, so the transaction takes effect at the moment of this linearizable read. The answer is
// Done, or a kv::Reply with FencedOut.
struct CheckFence {
  kv::Fence fence;
  static constexpr std::string_view name = "check_fence";
  static constexpr void fields(auto& self, auto&& visit) { visit("fence", self.fence); }
  friend bool operator==(const CheckFence&, const CheckFence&) = default;
};
// The operation's fencing token unless it is a lock's, or null. Such an operation uses two-phase
// commit even if one group has all its keys.
[[nodiscard]] const kv::Fence* granted_fence_of(const kv::Operation& operation);

// Reads the key of the lock that fences a transaction, after the other keys are locked. Unlike a
// Prepare it does not lock the key, so the holder's writes do not wait for one another. The
// transaction takes effect at this entry, and later changes of the key get higher revisions.
// This call and AskWrites need raft::redundancy_level.
struct CheckLock {
  std::string key;
  kv::Revision floor;  // the ticket in the answer is above it
  static constexpr std::string_view name = "check_lock";
  static constexpr void fields(auto& self, auto&& visit) {
    visit("key", self.key);
    visit("floor", self.floor);
  }
  friend bool operator==(const CheckLock&, const CheckLock&) = default;
};
struct LockChecked {
  LockedKey key;  // without its value
  std::optional<TransactionId> locked_by = {};
  static constexpr std::string_view name = "lock_checked";
  static constexpr void fields(auto& self, auto&& visit) {
    visit("key", self.key);
    visit("locked_by", self.locked_by);
  }
  friend bool operator==(const LockChecked&, const LockChecked&) = default;
};
// To the home: Done if the transaction cannot write the key, Pending if it can, or Gone.
struct AskWrites {
  TransactionId id;
  std::string key;
  static constexpr std::string_view name = "ask_writes";
  static constexpr void fields(auto& self, auto&& visit) {
    visit("id", self.id);
    visit("key", self.key);
  }
  friend bool operator==(const AskWrites&, const AskWrites&) = default;
};
// The key of the lock that fences the operation, unless a condition or step names it too, or null.
[[nodiscard]] const std::string* fence_only_key_of(const kv::Operation& operation);
[[nodiscard]] bool is_procedure(const kv::Operation& operation);
// REQUIRES: the key is one of the operation's.
[[nodiscard]] bool may_write(const kv::Operation& operation, const std::string& key);

// To the home. Of several Decide and Abort the first one counts.
struct Decide {
  TransactionId id;
  kv::Result result;
  std::vector<Intent> intents;
  static constexpr std::string_view name = "decide";
  static constexpr void fields(auto& self, auto&& visit) {
    visit("id", self.id);
    visit("result", self.result);
    visit("intents", self.intents);
  }
  friend bool operator==(const Decide&, const Decide&) = default;
};
struct Abort {
  TransactionId id;
  static constexpr std::string_view name = "abort";
  static constexpr void fields(auto& self, auto&& visit) { visit("id", self.id); }
  friend bool operator==(const Abort&, const Abort&) = default;
};

// To the owner of the first key, who carries out as many as it serves, from the front: Confirmed.
struct Commit {
  TransactionId id;
  std::vector<Intent> intents;
  static constexpr std::string_view name = "commit";
  static constexpr void fields(auto& self, auto&& visit) {
    visit("id", self.id);
    visit("intents", self.intents);
  }
  friend bool operator==(const Commit&, const Commit&) = default;
};
struct Confirmed {
  std::uint32_t count = 0;
  static constexpr std::string_view name = "confirmed";
  static constexpr void fields(auto& self, auto&& visit) { visit("count", self.count); }
  friend bool operator==(const Confirmed&, const Confirmed&) = default;
};
// To the home, when all are.
struct Forget {
  TransactionId id;
  static constexpr std::string_view name = "forget";
  static constexpr void fields(auto& self, auto&& visit) { visit("id", self.id); }
  friend bool operator==(const Forget&, const Forget&) = default;
};

// A read at the home: Pending, or Gone for good.
struct Inquire {
  TransactionId id;
  static constexpr std::string_view name = "inquire";
  static constexpr void fields(auto& self, auto&& visit) { visit("id", self.id); }
  friend bool operator==(const Inquire&, const Inquire&) = default;
};
// To the owner of the key, after Gone.
struct Release {
  TransactionId id;
  std::string key;
  static constexpr std::string_view name = "release";
  static constexpr void fields(auto& self, auto&& visit) {
    visit("id", self.id);
    visit("key", self.key);
  }
  friend bool operator==(const Release&, const Release&) = default;
};

// The keys of an operation, ascending, each once, with the lock that fences it. Empty for what is
// not about certain keys, asks for a new lease, or is malformed.
[[nodiscard]] std::vector<std::string> keys_of(const kv::Operation& operation);

// Tokens and leases are judged before a group is asked: its store takes any.
kv::Reply apply_unjudged(kv::Store& store, kv::Revision revision, const kv::ClientRequest& request,
                         kv::Feed* feed);
void write_unjudged(kv::Store& store, kv::Revision revision, kv::Step step, kv::Feed* feed,
                    kv::TokenId owner = kv::anybody);

// What the transaction comes to, as one store would have it. REQUIRES: `locked` are its keys.
// Unless `keeps_appends` is set, an append becomes a write of the whole value, for older members.
[[nodiscard]] Decide decide(const TransactionId& id, kv::ClientRequest request,
                            std::vector<LockedKey> locked, bool keeps_appends = false);
// Replaces the decision's values by patches where that saves bytes. REQUIRES: `locked` has the key
// of each intent, in the same order.
void use_patches(Decide& decision, const std::vector<LockedKey>& locked);
// Turns the decision into one that writes nothing.
void refuse(Decide& decision, kv::Why why);

}  // namespace lockstep::groups
