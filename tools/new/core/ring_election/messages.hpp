// The protocol's messages, timers and notices. Notices go to the trace and the checker.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string_view>
#include <variant>

#include "core/base/describe.hpp"
#include "core/base/machine.hpp"
#include "core/base/strong.hpp"

namespace lockstep::ring_election {

// Travels around the ring to propose a node as leader.
struct Candidate {
  NodeId id;
  static constexpr std::string_view name = "candidate";
  static constexpr void fields(auto& self, auto&& visit) { visit("id", self.id); }
  friend bool operator==(Candidate, Candidate) = default;
};

// Travels around the ring to announce the leader.
struct Leader {
  NodeId id;
  static constexpr std::string_view name = "leader";
  static constexpr void fields(auto& self, auto&& visit) { visit("id", self.id); }
  friend bool operator==(Leader, Leader) = default;
};

// Acknowledges a message to the node that forwarded it.
struct Arrived {
  static constexpr std::string_view name = "arrived";
  static constexpr void fields(auto&, auto&&) {}
  friend bool operator==(Arrived, Arrived) = default;
};

// A message type is encoded as its index in this variant, so add new types only at the end.
using Message = std::variant<Candidate, Leader, Arrived>;

struct ElectionStarted {
  static constexpr std::string_view name = "election_started";
  static constexpr void fields(auto&, auto&&) {}
  friend bool operator==(ElectionStarted, ElectionStarted) = default;
};

// This node has accepted a leader, which may be the node itself.
struct LeaderAccepted {
  NodeId id;
  static constexpr std::string_view name = "leader_accepted";
  static constexpr void fields(auto& self, auto&& visit) { visit("id", self.id); }
  friend bool operator==(LeaderAccepted, LeaderAccepted) = default;
};

using Notice = std::variant<ElectionStarted, LeaderAccepted>;

// `answer` waits for the next node's acknowledgement. `leader` triggers the next announcement on
// the leader, and an election on any other node.
enum class Timer : std::uint8_t { answer, leader };
constexpr std::string_view name_of(Timer timer) {
  return timer == Timer::answer ? "answer" : "leader";
}
constexpr std::size_t enumerator_count(Timer) { return 2; }

struct Alphabet {
  using Message = ring_election::Message;
  using Request = Nothing;
  using Reply = Nothing;
  using Record = Nothing;  // nothing is stored on disk: a restarted node starts an election
  using Timer = ring_election::Timer;
  using Notice = ring_election::Notice;
};

}  // namespace lockstep::ring_election
