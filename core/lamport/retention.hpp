// Retention: which messages have been here for longer than Config::keep_for, and which records hold
// only what was dropped.
//
// A message is dated by when this node had it, in steps of a 32nd of the limit: late, never early.
// Instants have to go on from one start of the node to the next.
#pragma once

#include <cstdint>
#include <deque>
#include <utility>
#include <vector>

#include "core/lamport/alphabet.hpp"
#include "core/lamport/config.hpp"

namespace lockstep::lamport {

class Retention {
 public:
  explicit Retention(const Config& config)
      : keep_for_(config.keep_for),
        limited_(config.keep_bytes > 0 || config.keep_for > Duration()) {}

  [[nodiscard]] bool is_limited() const { return limited_; }

  void restore(std::vector<Dated> dates) { dates_ = std::move(dates); }
  [[nodiscard]] const std::vector<Dated>& dates() const { return dates_; }
  // So much is here. True when that is one more of dates().
  bool date(Instant now, const Counts& held);
  // What was here keep_for ago; null: nothing that is known.
  [[nodiscard]] const Counts* expired(Instant now);

  // Each record, from the first of a start on. Of a Summary: how many of the oldest it makes
  // obsolete; otherwise 0.
  std::uint64_t written(const Record& record);

  friend bool operator==(const Retention&, const Retention&) = default;

 private:
  struct OnDisk {
    std::uint64_t record = 0;
    NodeId stream;
    Number number;
    friend bool operator==(const OnDisk&, const OnDisk&) = default;
  };

  Duration keep_for_;
  bool limited_;
  std::vector<Dated> dates_;
  std::uint64_t records_ = 0;
  std::deque<OnDisk> entries_;  // from the oldest that was not dropped
};

}  // namespace lockstep::lamport
