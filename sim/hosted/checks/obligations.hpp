// The liveness of consensus and broadcast: which slots or messages each node has yet to learn.
#pragma once

#include <map>
#include <optional>
#include <set>
#include <string>

#include "sim/hosted/checks/monitor.hpp"

namespace lockstep::hosted {

// A group must learn an item if one of its nodes has begun or learnt the item since its last start.
class Obligations {
 public:
  struct Unmet {
    NodeId node;
    std::string item;
  };

  void begun(const SeenNotice& notice, const std::string& item);
  // A `uniform` item must be learnt even if this node crashes.
  void learnt(const SeenNotice& notice, const std::string& item, bool uniform);
  void left(NodeId node) { known_.erase(node); }

  [[nodiscard]] std::optional<Unmet> unmet(const ConnectedNodes& group, Instant horizon) const;
  void append_to(std::string& key) const;

 private:
  using ItemsSince = std::map<std::string, Instant>;

  std::set<std::string> items_;
  std::map<NodeId, std::set<std::string>> lacking_;
  std::map<NodeId, ItemsSince> known_;  // `nobody` knows the uniform items
};

}  // namespace lockstep::hosted
