// The protocol's invariants. They must hold once there has been no fault and no message loss for as
// long as an election may take. They need not hold during an election.
#pragma once

#include <algorithm>
#include <optional>
#include <string>
#include <vector>

#include "sim/check/history.hpp"

namespace lockstep::ring_election {

// A running node and the leader that it knows, which may be the node itself or `nobody`.
struct Believer {
  NodeId node;
  NodeId leader;
};

// "greatest leads": nodes that can all reach one another must follow the one with the highest ID.
[[nodiscard]] inline std::optional<sim::Violation> greatest_leads(
    const std::vector<Believer>& group, Instant now) {
  NodeId greatest;
  for (const Believer& one : group) greatest = std::max(greatest, one.node);
  for (const Believer& one : group) {
    if (one.leader == greatest) continue;
    const std::string found =
        one.leader == nobody ? "nobody" : "n" + std::to_string(one.leader.value());
    return sim::Violation{"greatest leads",
                          "n" + std::to_string(one.node.value()) + " regards " + found +
                              " as the leader instead of n" + std::to_string(greatest.value()),
                          one.node, now};
  }
  return std::nullopt;
}

}  // namespace lockstep::ring_election
