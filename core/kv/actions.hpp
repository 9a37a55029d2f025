// What a client may ask of a store at raft::revisions_level: transactions, lists, changes, leases
// and tokens. Each is asked in somebody's name, and the store that answers judges that itself.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <variant>
#include <vector>

#include "core/base/describe.hpp"
#include "core/base/time.hpp"
#include "core/kv/budget.hpp"
#include "core/kv/extended_field.hpp"
#include "core/kv/fence.hpp"
#include "core/kv/ids.hpp"
#include "core/kv/token.hpp"

namespace lockstep::kv {

// These decide what an entry does, so they are part of the log's format.
// What a message between members carries, with room for what is around it.
inline constexpr std::uint64_t largest_value = std::uint64_t{31} * 1024 * 1024;
inline constexpr std::size_t longest_key = 1024;
inline constexpr std::size_t most_steps = 128;  // of conditions, and of each branch
inline constexpr Duration longest_ttl = seconds(std::int64_t{365} * 24 * 3600);
// A key that begins so and belongs to a lease is a lock. Its fencing token has the key for its
// issuer and the revision for its epoch, and is good while the key stays as it is.
inline constexpr std::string_view lock_prefix = "locks/";
[[nodiscard]] Fence fence_of_lock(std::string key, Revision revision);

// A page ends at whichever comes first.
inline constexpr std::uint32_t most_listed = 10'000, most_counted = 100'000;
inline constexpr std::size_t page_bytes = std::size_t{4} * 1024 * 1024;

// One key, or all that begin with it.
struct Span {
  std::string key;
  bool is_prefix = false;
  static constexpr std::string_view name = "span";
  static constexpr void fields(auto& self, auto&& visit) {
    visit("key", self.key);
    visit("is_prefix", self.is_prefix);
  }
  friend bool operator==(const Span&, const Span&) = default;

  [[nodiscard]] bool has(std::string_view other) const {
    return is_prefix ? other.starts_with(key) : other == key;
  }
};

// An absent key has revision 0, lease 0 and no value.
enum class Test : std::uint8_t { revision_is, revision_is_not, lease_is, value_is };
constexpr std::string_view name_of(Test test) {
  switch (test) {
    case Test::revision_is: return "revision_is";
    case Test::revision_is_not: return "revision_is_not";
    case Test::lease_is: return "lease_is";
    case Test::value_is: return "value_is";
  }
  return "?";
}
constexpr std::size_t enumerator_count(Test) { return 4; }

struct Condition {
  std::string key;
  Test test = Test::revision_is;
  std::uint64_t number = 0;  // the revision or the lease
  std::string value = {};    // of value_is
  static constexpr std::string_view name = "condition";
  static constexpr void fields(auto& self, auto&& visit) {
    visit("key", self.key);
    visit("test", self.test);
    visit("number", self.number);
    visit("value", self.value);
  }
  friend bool operator==(const Condition&, const Condition&) = default;
};

enum class Verb : std::uint8_t { get, put, append, erase };
constexpr std::string_view name_of(Verb verb) {
  switch (verb) {
    case Verb::get: return "get";
    case Verb::put: return "put";
    case Verb::append: return "append";
    case Verb::erase: return "delete";
  }
  return "?";
}
constexpr std::size_t enumerator_count(Verb) { return 4; }

struct Step {
  Verb verb = Verb::get;
  std::string key;
  std::string value = {};  // of put and append
  LeaseId lease = {};      // of a put: the key's from here on, or none. An append leaves it.
  static constexpr std::string_view name = "step";
  static constexpr void fields(auto& self, auto&& visit) {
    visit("verb", self.verb);
    visit("key", self.key);
    visit("value", self.value);
    visit("lease", self.lease);
  }
  friend bool operator==(const Step&, const Step&) = default;
};

// If all conditions hold `then`, else `otherwise`: step by step, each seeing those before it, at
// one revision. Committed; or Refused or FencedOut, and nothing was done.
struct Transaction {
  std::vector<Condition> conditions = {};
  std::vector<Step> then = {};
  std::vector<Step> otherwise = {};
  std::optional<Fence> fence = {};
  Duration ttl = {};  // > 0: puts without a lease get a new one; see lease_granted()
  static constexpr std::string_view name = "transaction";
  static constexpr void fields(auto& self, auto&& visit) {
    visit("conditions", self.conditions);
    visit("then", self.then);
    visit("otherwise", self.otherwise);
    visit("fence", self.fence);
    visit("ttl", self.ttl);
  }
  friend bool operator==(const Transaction&, const Transaction&) = default;
};

enum class Detail : std::uint8_t { count, keys, values };
constexpr std::string_view name_of(Detail detail) {
  return detail == Detail::count ? "count" : detail == Detail::keys ? "keys" : "values";
}
constexpr std::size_t enumerator_count(Detail) { return 3; }

// A read: a Page of the span's keys above `after`.
struct Range {
  Span span;
  Detail detail = Detail::values;
  std::string after = {};
  std::uint32_t limit = 0;  // 0: as many as a page takes
  static constexpr std::string_view name = "range";
  static constexpr void fields(auto& self, auto&& visit) {
    visit("span", self.span);
    visit("detail", self.detail);
    visit("after", self.after);
    visit("limit", self.limit);
  }
  friend bool operator==(const Range&, const Range&) = default;
};

// A read: what happened to the span after a revision. Followed, or Refused as too_old.
struct Follow {
  Span span;
  Revision after;
  static constexpr std::string_view name = "follow";
  static constexpr void fields(auto& self, auto&& visit) {
    visit("span", self.span);
    visit("after", self.after);
  }
  friend bool operator==(const Follow&, const Follow&) = default;
};

// The rest are writes, answered Committed or Refused. A lease's id is the revision of its grant.
struct GrantLease {
  Duration ttl;
  static constexpr std::string_view name = "grant_lease";
  static constexpr void fields(auto& self, auto&& visit) { visit("ttl", self.ttl); }
  friend bool operator==(const GrantLease&, const GrantLease&) = default;
};
// Committed: it lasts its time to live from when this was sent, or longer.
struct KeepAlive {
  LeaseId lease;
  static constexpr std::string_view name = "keep_alive";
  static constexpr void fields(auto& self, auto&& visit) { visit("lease", self.lease); }
  friend bool operator==(const KeepAlive&, const KeepAlive&) = default;
};
// Its keys go with it.
struct RevokeLease {
  LeaseId lease;
  static constexpr std::string_view name = "revoke_lease";
  static constexpr void fields(auto& self, auto&& visit) { visit("lease", self.lease); }
  friend bool operator==(const RevokeLease&, const RevokeLease&) = default;
};
struct AddToken {
  Token token;
  bool only_first = false;  // refused as name_taken where there ever was one
  static constexpr std::string_view name = "add_token";
  static constexpr void fields(auto& self, auto&& visit) {
    visit("token", self.token);
    visit("only_first", self.only_first);
  }
  friend bool operator==(const AddToken&, const AddToken&) = default;
};
struct RevokeToken {
  std::string label;
  static constexpr std::string_view name = "revoke_token";
  static constexpr void fields(auto& self, auto&& visit) { visit("label", self.label); }
  friend bool operator==(const RevokeToken&, const RevokeToken&) = default;
};

// A command of the agenda (core/agenda/machine.hpp), which reads and writes these keys as one
// transaction. In a cluster of many groups: a store by itself refuses it.
struct Procedure {
  std::vector<std::string> keys;  // ascending, each once
  std::string command;
  static constexpr std::string_view name = "procedure";
  static constexpr void fields(auto& self, auto&& visit) {
    visit("keys", self.keys);
    visit("command", self.command);
  }
  friend bool operator==(const Procedure&, const Procedure&) = default;
};
inline constexpr std::size_t most_procedure_keys = 4096;
inline constexpr std::size_t largest_command = std::size_t{1024} * 1024;

// The store of a sharded cluster does not see the keys of its bound leases (leases.hpp), so the
// members manage those leases with these two actions. Clients cannot send them.
struct GrantBoundLease {
  Duration ttl;
  static constexpr std::string_view name = "grant_bound_lease";
  static constexpr void fields(auto& self, auto&& visit) { visit("ttl", self.ttl); }
  friend bool operator==(const GrantBoundLease&, const GrantBoundLease&) = default;
};
// Has no effect on a lease that is no longer bound.
struct UnbindLease {
  LeaseId lease;
  bool ends = false;  // true: the lease has lost its last key; false: a client uses its id
  static constexpr std::string_view name = "unbind_lease";
  static constexpr void fields(auto& self, auto&& visit) {
    visit("lease", self.lease);
    visit("ends", self.ends);
  }
  friend bool operator==(const UnbindLease&, const UnbindLease&) = default;
};

// In the log an alternative is its place here: add at the end only.
using Action = std::variant<Transaction, Range, Follow, GrantLease, KeepAlive, RevokeLease,
                            AddToken, RevokeToken, Procedure, GrantBoundLease, UnbindLease>;

// A member fills in all but the action, whatever its client wrote there.
struct Authorized {
  TokenId by = {};
  bool own_session = false;    // the session is this token's, and not one that the member shares
  std::uint64_t capacity = 0;  // bytes beyond which the store does not grow by this; 0: any
  Action action;
  std::optional<Budget> budget = {};  // for a data group, from cluster level 5 on
  static constexpr std::string_view name = "authorized";
  static constexpr void fields(auto& self, auto&& visit) {
    visit("by", self.by);
    visit("own_session", self.own_session);
    visit_extended(visit, "capacity", self.capacity, "budget", self.budget);
    visit("action", self.action);
  }
  friend bool operator==(const Authorized&, const Authorized&) = default;
};

[[nodiscard]] constexpr bool only_reads(const Action& action) {
  return std::holds_alternative<Range>(action) || std::holds_alternative<Follow>(action);
}
// Whether a transaction with this `ttl` grants a lease when it takes this branch.
[[nodiscard]] bool grants_lease(Duration ttl, const std::vector<Step>& branch);
// Of the keys and values that a transaction or a procedure brings along; 0 for the other actions.
[[nodiscard]] std::size_t bytes_in(const Action& action);
// Its keys, counts and times are within the limits above.
[[nodiscard]] bool is_well_formed(const Action& action);
// By its roles alone: whose a lease is, the store knows.
[[nodiscard]] bool allows(const Roles& roles, const Action& action);

}  // namespace lockstep::kv
