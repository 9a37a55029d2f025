// Handover: the state of a plain store whose keys move to Raft groups
// (core/groups/system_group.hpp).
//
// The store serves its keys while they are copied, and tracks the keys that change. Once frozen, it
// answers Busy to every operation on keys. It keeps its members, tokens, leases and sessions.
#pragma once

#include <string>

#include "core/kv/operation.hpp"
#include "core/kv/tail.hpp"

namespace lockstep::kv {

struct Handover {
  std::string bootstrap;  // from BeginHandover
  Revision frozen_at;
  Tail tail;
  friend bool operator==(const Handover&, const Handover&) = default;

  [[nodiscard]] bool has_begun() const { return !bootstrap.empty(); }
  [[nodiscard]] bool is_frozen() const { return frozen_at != Revision{}; }
  [[nodiscard]] bool is_copying() const { return has_begun() && !is_frozen(); }
  // Such a session holds answers that no group knows. It is in use in the groups, where the store
  // cannot see it, so it does not end by being idle.
  [[nodiscard]] bool predates_freeze(SessionId session) const {
    return session.value() < frozen_at.value();
  }
};

// Whether the operation reads or writes ordinary keys, which a sharded cluster keeps in its groups.
[[nodiscard]] bool touches_keys(const Operation& operation);

}  // namespace lockstep::kv
