// Whether a Raft leader is connected to enough members to commit.
#pragma once

#include <algorithm>
#include <vector>

#include "core/raft/configuration.hpp"
#include "sim/scenario/target.hpp"

namespace lockstep::sim {

// `reached` is sorted, and includes the leader.
[[nodiscard]] inline bool has_raft_quorum(const raft::Configuration& members,
                                          const EndpointSet& reached) {
  const auto is_reached = [&](const raft::Member& member) {
    return std::ranges::binary_search(reached, member.node.value() - 1);
  };
  const auto has_majority = [&](const std::vector<raft::Member>& voters) {
    return 2 * std::ranges::count_if(voters, is_reached) > std::ssize(voters);
  };
  return has_majority(members.voters) && (!members.is_joint() || has_majority(members.outgoing));
}

}  // namespace lockstep::sim
