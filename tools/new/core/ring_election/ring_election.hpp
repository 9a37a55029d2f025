// Leader election on a ring, after Chang and Roberts (Communications of the ACM, May 1979). A node
// that stops hearing from its leader sends its own ID around the ring. Nodes forward only IDs that
// are higher than their own, and a node whose ID comes back becomes the leader.
//
// Guarantee: once messages take less than half an answer_timeout and no node crashes, the running
// node with the highest ID is the leader, and every running node knows that.
// Limit: during a network partition, each side elects its own leader.
//
// The paper assumes that no node fails. Here a node that does not respond is skipped. A message is
// dropped when its originator would be skipped, so that it cannot circulate forever.
#pragma once

#include <cstdint>
#include <optional>
#include <string_view>

#include "core/base/machine.hpp"
#include "core/ring_election/messages.hpp"

namespace lockstep::ring_election {

// The keys of a scenario's `config`.
struct Config {
  Duration heartbeat = milliseconds(100);      // interval of the leader's announcements, > 0
  Duration answer_timeout = milliseconds(20);  // wait before a silent node is skipped, > 0
  // Wait before an election starts. Must exceed heartbeat plus one trip around the ring.
  Duration leader_timeout = milliseconds(500);
  LOCKSTEP_FIELDS(Config, heartbeat, answer_timeout, leader_timeout);
};

// Returns an error message, or an empty string if the configuration is valid.
[[nodiscard]] constexpr std::string_view refusal(const Config& config) {
  if (config.heartbeat <= Duration(0)) return "heartbeat must be above 0; try \"100 ms\"";
  if (config.answer_timeout <= Duration(0)) return "answer_timeout must be above 0; try \"20 ms\"";
  if (config.leader_timeout <= config.heartbeat)
    return "leader_timeout must be above heartbeat; a few heartbeats long is usual";
  return {};
}

class RingElection {
 public:
  using Alphabet = ring_election::Alphabet;
  using Config = ring_election::Config;

  // REQUIRES: 1 <= self <= count, refusal(config) is empty.
  RingElection(NodeId self, std::uint32_t count, Config config);

  void step(Instant now, const Event<Alphabet>& event, Effects<Alphabet>& out);

  // The leader that this node knows, or `nobody` during an election.
  [[nodiscard]] NodeId leader() const { return leader_; }
  [[nodiscard]] std::string_view role() const {
    return leader_ == self_ ? "leader" : leader_ == nobody ? "candidate" : "follower";
  }

  // What traces show, and what scenarios can assert.
  LOCKSTEP_FIELDS(RingElection, self_, leader_);

 private:
  // A forwarded message that has not been acknowledged yet.
  struct Passing {
    Message message;
    NodeId origin;
    NodeId to;
    friend bool operator==(const Passing&, const Passing&) = default;
  };

  void receive(Instant now, NodeId from, const Message& message, Effects<Alphabet>& out);
  void hear(Instant now, Candidate candidate, Effects<Alphabet>& out);
  void hear(Instant now, Leader leader, Effects<Alphabet>& out);
  void fire(Instant now, const TimerFired<Timer>& fired, Effects<Alphabet>& out);

  void stand(Instant now, Effects<Alphabet>& out);
  void announce(Instant now, Effects<Alphabet>& out);
  void accept(NodeId leader, Effects<Alphabet>& out);
  void pass_on(Instant now, Message message, NodeId origin, Effects<Alphabet>& out);
  void try_next(Instant now, Effects<Alphabet>& out);
  void set(Timer timer, Instant at, Effects<Alphabet>& out);
  [[nodiscard]] NodeId after(NodeId id) const;

  NodeId self_;
  std::uint32_t count_;
  Config config_;
  NodeId leader_;
  std::optional<Passing> passing_;  // the latest message of the highest originator
  TimerEpoch answer_epoch_, leader_epoch_;
};

}  // namespace lockstep::ring_election
