// DiskWatch: tells a state machine whether its disk can take the next record.
//
// A disk is full if the driver says so. It is stalled if a record has waited too long for its
// Persisted event. A leader with such a disk gives way, and a member with one does not stand.
#pragma once

#include <cstdint>
#include <vector>

#include "core/base/strong.hpp"
#include "core/base/time.hpp"

namespace lockstep {

// The time that a slow but healthy disk needs for these bytes: a millisecond for every 16 KiB.
[[nodiscard]] constexpr Duration time_to_write(std::uint64_t bytes) {
  return milliseconds(static_cast<std::int64_t>(bytes / (std::uint64_t{16} * 1024)));
}

class DiskWatch {
 public:
  // The records up to `upto` went to the disk. The new ones have about `bytes` bytes.
  void wrote(Instant now, RecordSeq upto, std::uint64_t bytes = 0) {
    bytes_ += bytes;
    writes_.push_back({upto, now + time_to_write(bytes_), bytes});
  }
  void persisted(RecordSeq upto) {
    auto done = writes_.begin();
    for (; done != writes_.end() && done->upto <= upto; ++done) bytes_ -= done->bytes;
    writes_.erase(writes_.begin(), done);
  }
  void set_full(bool is_full) { is_full_ = is_full; }

  [[nodiscard]] bool is_full() const { return is_full_; }
  [[nodiscard]] bool is_stalled(Instant now, Duration timeout) const {
    return !writes_.empty() && now >= writes_.front().due + timeout;
  }
  [[nodiscard]] bool is_usable(Instant now, Duration timeout) const {
    return !is_full_ && !is_stalled(now, timeout);
  }

  friend bool operator==(const DiskWatch&, const DiskWatch&) = default;

 private:
  struct Write {
    RecordSeq upto;
    Instant due;  // when a slow disk would have written this and all earlier records
    std::uint64_t bytes = 0;
    friend bool operator==(const Write&, const Write&) = default;
  };
  std::vector<Write> writes_;  // not yet durable, oldest first
  std::uint64_t bytes_ = 0;    // of all of these
  bool is_full_ = false;
};

}  // namespace lockstep
