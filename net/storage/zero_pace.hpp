// ZeroPace: how fast the next segment is filled with zeros, which share the disk with records.
//
// Promises that the zeros hurry unless they are twice as far on their way as the records are
// through the room that was left, and when no records come. Otherwise they trickle: a record that
// meets a whole step waits for several times its own sync.
#pragma once

#include <chrono>
#include <cstdint>
#include <utility>

namespace lockstep::net::storage {

class ZeroPace {
 public:
  using Clock = std::chrono::steady_clock;
  static constexpr std::chrono::milliseconds rest{8};    // before each step of a trickle
  static constexpr std::chrono::milliseconds quiet{20};  // without a record: none come

  // `room` is what is left of the current segment, here and below.
  ZeroPace(std::uint64_t segment_bytes, std::uint64_t room)
      : segment_bytes_(segment_bytes), first_room_(room), room_(room) {}

  [[nodiscard]] bool trickles(Clock::time_point now, std::uint64_t made, std::uint64_t room) {
    if (std::exchange(room_, room) > room) busy_until_ = now + quiet;
    return now < busy_until_ && 2 * (first_room_ - room) * segment_bytes_ < made * first_room_;
  }

 private:
  std::uint64_t segment_bytes_, first_room_, room_;  // 1 GiB at most, so their products fit
  Clock::time_point busy_until_;
};

}  // namespace lockstep::net::storage
