// Whether a member waits for the snapshot that its leader writes: then that is not put off.
#pragma once

#include <algorithm>

#include "core/raft/raft.hpp"

namespace lockstep::raft {

[[nodiscard]] inline bool is_snapshot_awaited(const Raft& raft) {
  const auto members = raft.progress();
  return std::any_of(members.begin(), members.end(),
                     [](const Progress& member) { return member.receipt.takes; });
}

}  // namespace lockstep::raft
