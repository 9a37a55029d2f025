// Two-phase commit of one transaction (Gray and Lamport, Consensus on Transaction Commit, 2006).
//
// Node 1 is the coordinator and the others are participants. A participant prepares when its work
// is done, and anybody who has promised nothing aborts after a timeout. As in the paper's
// specification, nothing is sent twice and nothing is durable, so a node must not restart.
#pragma once

#include <cstdint>
#include <set>
#include <variant>

#include "core/base/fields.hpp"
#include "core/base/machine.hpp"

namespace lockstep::two_phase_commit {
inline namespace built_in {

struct Prepared {
  LOCKSTEP_FIELDS(Prepared);
};
struct Commit {
  LOCKSTEP_FIELDS(Commit);
};
struct Abort {
  LOCKSTEP_FIELDS(Abort);
};

LOCKSTEP_ENUM(Role, collecting, working, prepared, committed, aborted);
LOCKSTEP_ENUM(Timer, prepare, commit, abort);

struct Member {
  struct Alphabet {
    using Message = std::variant<Prepared, Commit, Abort>;
    using Timer = two_phase_commit::Timer;
    using Request = Nothing;
    using Reply = Nothing;
    using Record = Nothing;
    using Notice = Nothing;
  };
  struct Config {
    Duration work = milliseconds(10);      // from the start until a participant prepares
    Duration timeout = milliseconds(100);  // from the start until an undecided node aborts
    LOCKSTEP_FIELDS(Config, work, timeout);
  };
  static constexpr NodeId coordinator{1};

  NodeId self;
  std::uint32_t nodes = 0;
  Config config;
  Role role = self == coordinator ? Role::collecting : Role::working;
  std::set<NodeId> votes = {};  // at the coordinator: the participants that have prepared
  LOCKSTEP_FIELDS(Member, role, votes);

  void step(Instant now, const Event<Alphabet>& event, Effects<Alphabet>& out);

 private:
  void receive(Instant now, NodeId from, const Alphabet::Message& message, Effects<Alphabet>& out);
  void commit_if_unanimous(Instant now, Effects<Alphabet>& out) const;
  void become(Role next, Effects<Alphabet>& out);
};

}  // namespace built_in
}  // namespace lockstep::two_phase_commit
