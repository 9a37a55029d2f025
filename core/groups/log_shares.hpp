// LogShares: whose the records of a node's one log are. Each group counts its own records from 1;
// what is durable of the log is told to each in its numbers, and the log is released up to the
// oldest record that some group needs.
#pragma once

#include <cstdint>
#include <deque>
#include <utility>
#include <vector>

#include "core/groups/group_table.hpp"

namespace lockstep::groups {

class LogShares {
 public:
  // Records of earlier incarnations, and a group that needs some. REQUIRES: nothing was written
  // yet.
  void found(std::uint64_t bytes) { bytes_ += bytes; }
  void found(GroupId group) { shares_[group]; }
  // A group that has no records so far, and one that needs none any more.
  void begin(GroupId group) { shares_[group].released = RecordSeq(1); }
  // The group's replica starts from the one durable record that the group has, and counts from 1.
  void restart(GroupId group);
  void end(GroupId group);  // REQUIRES: is_down(group)
  [[nodiscard]] bool is_down(GroupId group) const;
  void wrote(GroupId group, std::uint64_t bytes);
  // Everything of the log up to there is durable: what the groups that it concerns are to be told.
  // REQUIRES: so much was written.
  [[nodiscard]] FlatMap<GroupId, RecordSeq> persisted(RecordSeq upto);
  // As a machine's released() (core/base/machine.hpp), in the group's numbers and in the log's.
  void release(GroupId group, RecordSeq below);
  [[nodiscard]] RecordSeq released() const { return released_; }

  // Of all groups, from the oldest record on that this one needs.
  [[nodiscard]] std::uint64_t bytes_kept_by(GroupId group) const;

  friend bool operator==(const LogShares&, const LogShares&) = default;

 private:
  struct Place {
    RecordSeq in_log;
    std::uint64_t offset = 0;
    friend bool operator==(const Place&, const Place&) = default;
  };
  struct Share {
    RecordSeq durable;
    RecordSeq released;
    std::deque<Place> kept;  // its records of this incarnation, from `released` on
    Place start = {};        // of the records that it was started with
    friend bool operator==(const Share&, const Share&) = default;
  };
  [[nodiscard]] Place oldest_of(const Share& share) const;
  void find_oldest();

  GroupTable<Share> shares_;
  std::deque<GroupId> waiting_;  // of the records that are not durable, oldest first
  RecordSeq durable_, released_;
  std::uint64_t bytes_ = 0;
};

}  // namespace lockstep::groups
