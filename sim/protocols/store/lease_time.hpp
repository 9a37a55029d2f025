// The invariant "lease time lost": a new leader's first tick includes the time for which that node
// has followed leaders since the previous tick. Otherwise, frequent elections keep leases alive.
#pragma once

#include <map>
#include <optional>
#include <string>

#include "core/kv/replica.hpp"

namespace lockstep::sim::store {

class LeaseTime {
 public:
  // Returns what is wrong, or an empty string. REQUIRES: all clocks run at the correct rate.
  [[nodiscard]] std::string stepped(Instant now, const kv::Replica& server,
                                    const Event<kv::Replica::Alphabet>& event);
  void crashed(NodeId node) { nodes_.erase(node); }

 private:
  struct Node {
    raft::LogIndex applied, last;  // after the previous step
    std::optional<Instant> heard;  // the latest message from a leader since the previous tick
    Duration followed;
  };

  std::map<NodeId, Node> nodes_;
};

}  // namespace lockstep::sim::store
