// What may be chosen about a node of many groups. Its own times follow from Raft's.
#pragma once

#include <cstdint>
#include <vector>

#include "core/groups/sessions.hpp"
#include "core/raft/config.hpp"

namespace lockstep::groups {

struct Config {
  raft::Config raft;                // of every group
  std::vector<NodeId> map_members;  // whom it asks for the first map; not empty
  SessionLimits limits;
  // Of a shard that moves, and of a snapshot. A larger value still travels, alone.
  std::uint64_t piece_bytes = std::uint64_t{64} * 1024;
  bool spreads_leaders = true;  // a leader hands over to its group's first member
  friend bool operator==(const Config&, const Config&) = default;

  // After so long without an answer a call goes to another member.
  [[nodiscard]] Duration attempt_timeout() const { return raft.election_timeout_low; }
  // And after so long it is given up: time for an election, and one that fails.
  [[nodiscard]] Duration patience() const { return raft.election_timeout_high * 4; }
};

}  // namespace lockstep::groups
