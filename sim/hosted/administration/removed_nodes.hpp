// Follows the notices about a cluster's membership, and tells which nodes an operator may stop. A
// removed node may never learn of its removal, and could disturb the others forever.
#pragma once

#include <cstdint>
#include <map>
#include <set>

#include "sim/hosted/machine.hpp"

namespace lockstep::hosted {

class RemovedNodes {
 public:
  // Returns whether the result of needed() may have changed. Throws MachineFailed.
  bool stepped(NodeId node, std::uint32_t nodes, const Effects& effects);

  // The voters of the latest committed configuration, and of each configuration that a needed node
  // still uses or already uses. Empty if no configuration is known.
  [[nodiscard]] std::set<NodeId> needed() const;

 private:
  struct Configuration {
    std::int64_t index = -1;
    std::set<NodeId> voters;
  };
  struct Member {
    Configuration used;
    std::int64_t commit = 0;
  };

  std::map<NodeId, Member> members_;
  Configuration committed_;
};

}  // namespace lockstep::hosted
