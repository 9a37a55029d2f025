// What a client may ask of the store, and what it is told.
#pragma once

#include <cstddef>
#include <optional>
#include <string>
#include <string_view>
#include <variant>
#include <vector>

#include "core/base/describe.hpp"
#include "core/base/machine.hpp"
#include "core/fencing/action.hpp"
#include "core/kv/actions.hpp"
#include "core/kv/fence.hpp"
#include "core/kv/outcomes.hpp"
#include "core/wire/instantiate.hpp"

namespace lockstep::kv {

struct Put {
  std::string key;
  std::string value;
  static constexpr std::string_view name = "put";
  static constexpr void fields(auto& self, auto&& visit) {
    visit("key", self.key);
    visit("value", self.value);
  }
  friend bool operator==(const Put&, const Put&) = default;
};
struct Get {
  std::string key;
  static constexpr std::string_view name = "get";
  static constexpr void fields(auto& self, auto&& visit) { visit("key", self.key); }
  friend bool operator==(const Get&, const Get&) = default;
};
// Of an absent key as well.
struct Delete {
  std::string key;
  static constexpr std::string_view name = "delete";
  static constexpr void fields(auto& self, auto&& visit) { visit("key", self.key); }
  friend bool operator==(const Delete&, const Delete&) = default;
};
// To an absent key as to an empty value.
struct Append {
  std::string key;
  std::string value;
  static constexpr std::string_view name = "append";
  static constexpr void fields(auto& self, auto&& visit) {
    visit("key", self.key);
    visit("value", self.value);
  }
  friend bool operator==(const Append&, const Append&) = default;
};
struct CompareAndSet {
  std::string key;
  std::optional<std::string> expected;  // none: that the key is absent
  std::string value;
  static constexpr std::string_view name = "cas";
  static constexpr void fields(auto& self, auto&& visit) {
    visit("key", self.key);
    visit("expected", self.expected);
    visit("value", self.value);
  }
  friend bool operator==(const CompareAndSet&, const CompareAndSet&) = default;
};
// What follows needs raft::fencing_level (fences.hpp, guarded.hpp).

// This token, or the next free one of its epoch, takes the place of all that its issuer gave out.
// Issued tells which.
struct Grant {
  Fence fence;
  NodeId holder;
  static constexpr std::string_view name = "grant";
  static constexpr void fields(auto& self, auto&& visit) {
    visit("fence", self.fence);
    visit("holder", self.holder);
  }
  friend bool operator==(const Grant&, const Grant&) = default;
};

using Write = std::variant<Put, Delete, Append, CompareAndSet>;

// Takes effect only if the token is good at that place of the log.
struct Fenced {
  Fence fence;
  Write write;
  static constexpr std::string_view name = "fenced";
  static constexpr void fields(auto& self, auto&& visit) {
    visit("fence", self.fence);
    visit("write", self.write);
  }
  friend bool operator==(const Fenced&, const Fenced&) = default;
};

// Likewise, of a guarded value. Each gets the next token of its grant: Issued.
struct Guard {
  Fence fence;
  std::string key;
  std::optional<std::string> value;  // none: it is deleted
  static constexpr std::string_view name = "guard";
  static constexpr void fields(auto& self, auto&& visit) {
    visit("fence", self.fence);
    visit("key", self.key);
    visit("value", self.value);
  }
  friend bool operator==(const Guard&, const Guard&) = default;
};

// Guarded values that a member kept by itself at a lower level.
struct TakeOver {
  NodeId member;
  std::vector<fencing::Action> values;  // empty: it has brought all
  std::vector<NodeId> voters;           // when these have, nothing more is taken
  static constexpr std::string_view name = "take_over";
  static constexpr void fields(auto& self, auto&& visit) {
    visit("member", self.member);
    visit("values", self.values);
    visit("voters", self.voters);
  }
  friend bool operator==(const TakeOver&, const TakeOver&) = default;
};

// In the log an alternative is its place here: add at the end only.
using Operation = std::variant<Put, Get, Delete, Append, CompareAndSet, Grant, Fenced, Guard,
                               TakeOver, Authorized>;

[[nodiscard]] constexpr bool needs_fencing(const Operation& operation) {
  return std::holds_alternative<Grant>(operation) || std::holds_alternative<Fenced>(operation) ||
         std::holds_alternative<Guard>(operation) || std::holds_alternative<TakeOver>(operation);
}

// Empty where it has none; of a transaction, that of its first step.
[[nodiscard]] const std::string& key_in(const Operation& operation);

[[nodiscard]] constexpr bool is_read(const Operation& operation) {
  const auto* const asked = std::get_if<Authorized>(&operation);
  return asked != nullptr ? only_reads(asked->action) : std::holds_alternative<Get>(operation);
}

// Bytes that it writes; 0 for those that write none.
[[nodiscard]] constexpr std::size_t value_size(const Operation& operation) {
  if (const auto* asked = std::get_if<Authorized>(&operation)) return bytes_in(asked->action);
  const auto size = [](const auto& one) -> std::size_t {
    if constexpr (requires { one.value.size(); }) return one.value.size();
    if constexpr (requires { one.value->size(); }) return one.value ? one.value->size() : 0;
    return 0;
  };
  const auto* const fenced = std::get_if<Fenced>(&operation);
  return fenced != nullptr ? std::visit(size, fenced->write) : std::visit(size, operation);
}

// Put, delete and append.
struct Done {
  static constexpr std::string_view name = "done";
  static constexpr void fields(auto&, auto&&) {}
  friend bool operator==(const Done&, const Done&) = default;
};
struct Found {
  std::string value;
  static constexpr std::string_view name = "found";
  static constexpr void fields(auto& self, auto&& visit) { visit("value", self.value); }
  friend bool operator==(const Found&, const Found&) = default;
};
struct Missing {
  static constexpr std::string_view name = "missing";
  static constexpr void fields(auto&, auto&&) {}
  friend bool operator==(const Missing&, const Missing&) = default;
};
struct Swapped {
  static constexpr std::string_view name = "swapped";
  static constexpr void fields(auto&, auto&&) {}
  friend bool operator==(const Swapped&, const Swapped&) = default;
};
struct NotSwapped {
  std::optional<std::string> found;  // what was there instead
  static constexpr std::string_view name = "not_swapped";
  static constexpr void fields(auto& self, auto&& visit) { visit("found", self.found); }
  friend bool operator==(const NotSwapped&, const NotSwapped&) = default;
};
struct Issued {
  fencing::Token token;
  static constexpr std::string_view name = "issued";
  static constexpr void fields(auto& self, auto&& visit) { visit("token", self.token); }
  friend bool operator==(const Issued&, const Issued&) = default;
};

// Nothing was changed. A token below `newest` is old; one above it was never given out.
struct FencedOut {
  fencing::Token newest;  // of that issuer; {}: it has granted none
  static constexpr std::string_view name = "fenced_out";
  static constexpr void fields(auto& self, auto&& visit) { visit("newest", self.newest); }
  friend bool operator==(const FencedOut&, const FencedOut&) = default;
};

// A plain operation is Refused where the store is closed (tokens.hpp).
using Result = std::variant<Done, Found, Missing, Swapped, NotSwapped, Issued, FencedOut, Committed,
                            Page, Followed, Refused>;

}  // namespace lockstep::kv

LOCKSTEP_DECLARE_SERIALISATION(lockstep::kv::Operation);
LOCKSTEP_DECLARE_SERIALISATION(lockstep::kv::Result);
LOCKSTEP_DECLARE_DIGEST(lockstep::kv::Operation);
LOCKSTEP_DECLARE_DIGEST(lockstep::kv::Result);
