// The rules on what a member does with a full disk and with its links: "stands with full disk" and
// "sends too much".
//
// A member may send the same guarded values to a peer twice in a row only after the time that they
// need at 2 Mbit/s. Otherwise the copies fill a slow link faster than it drains.
#pragma once

#include <map>
#include <set>
#include <utility>
#include <vector>

#include "core/advanced_bully/alphabet.hpp"
#include "sim/check/history.hpp"

namespace lockstep::sim {

class ResourceRules {
 public:
  using Alphabet = advanced_bully::Alphabet;

  void exempt(NodeId node) { exempt_.insert(node); }
  void started(NodeId node) { nodes_.erase(node); }
  // REQUIRES: the messages have no seals. `told`: by the node's clock. Adds what it finds, once a
  // rule and run.
  void stepped(Instant now, Instant told, NodeId node, const Event<Alphabet>& event,
               const Effects<Alphabet>& effects, std::vector<Violation>& found);

  [[nodiscard]] bool is_full(NodeId node) const;

 private:
  struct Node {
    bool is_full = false;
    std::map<NodeId, std::pair<advanced_bully::Message, Instant>> sent;  // the latest with values
  };

  std::set<NodeId> exempt_;
  std::map<NodeId, Node> nodes_;
  bool has_stood_ = false, has_repeated_ = false;
};

}  // namespace lockstep::sim
