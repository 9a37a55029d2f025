// What the room on a member's disk allows. Only a snapshot makes a log shorter, and it takes room
// first: so one is written early when room runs short, and writes stop while one still fits.
#pragma once

#include <algorithm>
#include <cstdint>

namespace lockstep::node {

struct DiskRoom {
  std::uint64_t usable = 0;    // bytes that the log can still take
  std::uint64_t snapshot = 0;  // that the next snapshot, or the rest of this one, takes at most
  std::uint64_t grown = 0;     // of entries since the last one: it frees no more than that

  [[nodiscard]] bool takes_writes() const { return usable >= snapshot + margin(); }
  [[nodiscard]] bool calls_for_snapshot() const {
    return grown >= mebibyte && snapshot <= usable && usable < snapshot + margin() + grown;
  }

 private:
  static constexpr std::uint64_t mebibyte = 1 << 20;
  // For frames around the parts, and for writes that are under way.
  [[nodiscard]] std::uint64_t margin() const {
    return snapshot / 8 + std::min(snapshot, 4 * mebibyte);
  }
};

}  // namespace lockstep::node
