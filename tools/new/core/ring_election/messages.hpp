// The protocol's messages, timers and notices. Notices go to the trace and the checker.
#pragma once

#include <variant>

#include "core/base/fields.hpp"
#include "core/base/machine.hpp"

namespace lockstep::ring_election {

// Travels around the ring to propose a node as leader.
struct Candidate {
  NodeId id;
  LOCKSTEP_FIELDS(Candidate, id);
};

// Travels around the ring to announce the leader.
struct Leader {
  NodeId id;
  LOCKSTEP_FIELDS(Leader, id);
};

// Acknowledges a message to the node that forwarded it.
struct Arrived {
  LOCKSTEP_FIELDS(Arrived);
};

using Message = std::variant<Candidate, Leader, Arrived>;

struct ElectionStarted {
  LOCKSTEP_FIELDS(ElectionStarted);
};

// This node has accepted a leader, which may be the node itself.
struct LeaderAccepted {
  NodeId id;
  LOCKSTEP_FIELDS(LeaderAccepted, id);
};

using Notice = std::variant<ElectionStarted, LeaderAccepted>;

// `answer` waits for the next node's acknowledgement. `leader` triggers the next announcement on
// the leader, and an election on any other node.
LOCKSTEP_ENUM(Timer, answer, leader);

struct Alphabet {
  using Message = ring_election::Message;
  using Request = Nothing;
  using Reply = Nothing;
  using Record = Nothing;  // nothing is stored on disk: a restarted node starts an election
  using Timer = ring_election::Timer;
  using Notice = ring_election::Notice;
};

}  // namespace lockstep::ring_election
