// The rule "bytes sent" of the Lamport log: a node sends little at once, and little twice.
//
// The limits hold under every fault, because they count what the sender did and heard, and not what
// arrived.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "core/lamport/config.hpp"
#include "core/lamport/messages.hpp"

namespace lockstep::sim {

class LamportTraffic {
 public:
  LamportTraffic(std::uint32_t nodes, const lamport::Config& config);

  void started(NodeId node);
  // The node has become the leader, or has got a roster. It may have forgotten what it sent.
  void forgot(NodeId node);
  void heard(NodeId node, NodeId from, const lamport::Message& message);
  // Returns the violation, if there is one.
  std::optional<std::string> sent(NodeId node, NodeId to, const lamport::Message& message);
  void step_ends(NodeId node);

 private:
  struct Link {
    lamport::Counts furthest;  // that was sent
    lamport::Counts reported;  // the most that the receiver has said to hold
    FolderId folder;           // of the receiver
    std::uint64_t bytes = 0, new_bytes = 0;
    std::uint64_t restarts = 1;  // occasions on which the sender may go back
    std::uint64_t copied_in_step = 0, forwarded_in_step = 0;
  };

  std::optional<std::string> count(Link& link, const std::vector<lamport::Entry>& entries);
  [[nodiscard]] std::optional<std::string> judge_step(std::uint64_t bytes) const;

  std::uint64_t window_;
  std::uint64_t largest_ = 0;                  // entry
  std::vector<std::map<NodeId, Link>> links_;  // by sender and receiver
};

}  // namespace lockstep::sim
