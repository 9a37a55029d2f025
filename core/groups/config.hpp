// What may be chosen about a node of many groups. Its own times follow from Raft's.
#pragma once

#include <algorithm>
#include <cstdint>
#include <vector>

#include "core/groups/sessions.hpp"
#include "core/raft/config.hpp"
#include "core/raft/configuration.hpp"

namespace lockstep::groups {

// Beside clients, a piece of a move is followed by a rest of at most so many times
// Config::time_for_piece(), and snapshots go so many times slower than their full rate.
inline constexpr std::int64_t move_slower_beside_clients = 16, snapshot_slower_beside_clients = 8;

// The cluster level from which nodes may send the calls that older versions cannot read.
inline constexpr std::uint32_t one_store_level = 5;

struct Config {
  raft::Config raft;                // of every group
  std::vector<NodeId> map_members;  // whom it asks for the first map; not empty
  std::vector<NodeId> nodes = {};   // and whom else, until a Roster says so
  SessionLimits limits;
  // Of the latest changes of all groups together. Each group may keep 1 MiB of them in any case.
  std::uint64_t watch_bytes = std::uint64_t{1024} * 1024;
  bool holds_groups = true;  // false: it is a coordinator for good
  // Of a shard that moves, and of a snapshot. A larger value still travels, alone.
  std::uint64_t piece_bytes = std::uint64_t{64} * 1024;
  // Of each move while it copies and while it drops, at most; 0: any.
  std::uint64_t move_bytes_per_s = 0;
  bool spreads_leaders = true;                  // a leader hands over to its group's first member
  std::uint32_t level = raft::revisions_level;  // of the cluster, until a ClusterLevel raises it
  Duration backup_timeout = seconds(12);        // after which a scan that nobody reads is dropped
  // Packs entries below raft::packed_entries_level too. Only for nodes that all run this version.
  bool always_packs = false;
  friend bool operator==(const Config&, const Config&) = default;

  [[nodiscard]] bool packs_entries() const {
    return always_packs || level >= raft::packed_entries_level;
  }
  // `bytes` count where a large value has made it more than piece_bytes.
  [[nodiscard]] Duration time_for_piece(std::uint64_t bytes = 0) const {
    if (move_bytes_per_s == 0) return {};
    bytes = std::max(bytes, piece_bytes);
    return nanoseconds(static_cast<std::int64_t>(bytes * 1'000'000'000 / move_bytes_per_s));
  }
  // After so long without an answer a call goes to another member.
  [[nodiscard]] Duration attempt_timeout() const { return raft.election_timeout_low; }
  // And after so long it is given up: time for an election, and one that fails.
  [[nodiscard]] Duration patience() const { return raft.election_timeout_high * 4; }
};

}  // namespace lockstep::groups
