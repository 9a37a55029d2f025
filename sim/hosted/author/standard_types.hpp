// The requests and notices of connections, administration and the Raft check
// (docs/reference/libraries.md). Add those that a protocol uses to its Alphabet.
#pragma once

#include <cstdint>
#include <set>
#include <string>

#include "core/base/fields.hpp"
#include "core/base/machine.hpp"

namespace lockstep::standard {
inline namespace built_in {

// Requests that tell a node about its connections.
struct Connected {
  NodeId peer;
  LOCKSTEP_FIELDS(Connected, peer);
};
struct Disconnected {
  NodeId peer;
  LOCKSTEP_FIELDS(Disconnected, peer);
};

// Requests of an operator.
struct AddVoter {
  NodeId node;
  LOCKSTEP_FIELDS(AddVoter, node);
};
struct RemoveVoter {
  NodeId node;
  LOCKSTEP_FIELDS(RemoveVoter, node);
};
struct ChangeVoters {
  std::set<NodeId> add, remove;
  LOCKSTEP_FIELDS(ChangeVoters, add, remove);
};
struct TransferLeadership {
  NodeId to;
  LOCKSTEP_FIELDS(TransferLeadership, to);
};
struct Compact {
  LOCKSTEP_FIELDS(Compact);
};

// Notices for RaftCheck.
struct Voted {
  std::uint64_t term = 0;
  NodeId candidate;
  LOCKSTEP_FIELDS(Voted, term, candidate);
};
struct Elected {
  std::uint64_t term = 0;
  LOCKSTEP_FIELDS(Elected, term);
};
struct Appended {
  std::uint64_t index = 0, term = 0;
  std::string value = {};
  LOCKSTEP_FIELDS(Appended, index, term, value);
};
struct Truncated {
  std::uint64_t index = 0;
  LOCKSTEP_FIELDS(Truncated, index);
};
struct Committed {
  std::uint64_t index = 0, term = 0;
  LOCKSTEP_FIELDS(Committed, index, term);
};
struct Applied {
  std::uint64_t index = 0;
  LOCKSTEP_FIELDS(Applied, index);
};
struct SnapshotInstalled {
  std::uint64_t index = 0, term = 0;
  LOCKSTEP_FIELDS(SnapshotInstalled, index, term);
};
struct MembersChanged {
  std::uint64_t index = 0;
  std::set<NodeId> voters, outgoing = {};
  LOCKSTEP_FIELDS(MembersChanged, index, voters, outgoing);
};
struct Progress {
  std::uint64_t term = 0;
  NodeId follower;
  std::uint64_t next = 0, match = 0;
  LOCKSTEP_FIELDS(Progress, term, follower, next, match);
};

}  // namespace built_in
}  // namespace lockstep::standard
