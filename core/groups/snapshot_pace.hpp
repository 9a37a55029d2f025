// SnapshotPace: when a node writes the next part of its groups' snapshots, which share its disk
// with clients.
//
// Promises a part for as many bytes of entries, so the log outgrows no snapshot; one after each
// `step` otherwise; and no waiting when there has been no entry for `quiet`.
#pragma once

#include <algorithm>
#include <cstdint>
#include <optional>
#include <set>
#include <utility>

#include "core/groups/config.hpp"

namespace lockstep::groups {

// Paced pieces are small. A part that nobody is to be spared has so many, for one sync.
inline constexpr std::uint64_t pieces_in_haste = 4;

class SnapshotPace {
 public:
  explicit SnapshotPace(const Config& config)
      : piece_bytes_(config.piece_bytes),
        step_(step_of(config)),
        quiet_(config.raft.election_timeout_low) {}

  void begun(GroupId group) {
    if (step_ != Duration()) writers_.insert(group);
  }
  void ended(GroupId group) { writers_.erase(group); }
  [[nodiscard]] const std::set<GroupId>& writers() const { return writers_; }

  void wrote_entries(Instant now, std::uint64_t bytes) {
    busy_until_ = now + quiet_;
    owed_ = writers_.empty() ? 0 : owed_ + bytes;
  }
  [[nodiscard]] bool allows_part(Instant now) const {
    return now >= next_ || now >= busy_until_ || owed_ >= piece_bytes_;
  }
  // How large that part is to be, at least.
  [[nodiscard]] std::uint64_t take_part(Instant now) {
    next_ = now + step_;
    const std::uint64_t least = now < busy_until_ ? 0 : pieces_in_haste * piece_bytes_;
    return std::max(std::exchange(owed_, 0), least);
  }
  // Nothing where a part waits for something else than time.
  [[nodiscard]] std::optional<Instant> due(Instant now) const {
    if (writers_.empty() || allows_part(now)) return std::nullopt;
    return std::min(next_, busy_until_);
  }

  friend bool operator==(const SnapshotPace&, const SnapshotPace&) = default;

 private:
  // Nobody waits for these snapshots, so they gain nothing from a high rate for moves.
  [[nodiscard]] static Duration step_of(Config config) {
    constexpr std::uint64_t highest_rate = std::uint64_t{4} * 1024 * 1024;
    config.move_bytes_per_s = std::min(config.move_bytes_per_s, highest_rate);
    return config.time_for_piece() * snapshot_slower_beside_clients;
  }

  std::uint64_t piece_bytes_;
  Duration step_, quiet_;
  std::set<GroupId> writers_;
  Instant next_, busy_until_;
  std::uint64_t owed_ = 0;
};

}  // namespace lockstep::groups
