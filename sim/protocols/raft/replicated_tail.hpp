// Which records the fault lose_tail may take from a Raft server.
#pragma once

#include <cstddef>
#include <vector>

#include "core/raft/configuration.hpp"
#include "core/raft/types.hpp"

namespace lockstep::sim {

// The number of last records with nothing but ordinary entries that a majority of the voters holds
// in the same term. Nobody else has a copy of a vote, and a change of members changes the majority.
//
// `others` and `folders` are indexed by node. Without `folders`, every disk is that of its voter.
[[nodiscard]] std::size_t replicated_raft_tail(const std::vector<raft::Record>& own,
                                               const std::vector<std::vector<raft::Record>>& others,
                                               const std::vector<FolderId>& folders = {});

}  // namespace lockstep::sim
