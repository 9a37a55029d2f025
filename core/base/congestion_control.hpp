// Decides how many operations a client may have under way, and how soon the client retries, so that
// an overloaded cluster keeps answering within the timeout.
//
// Only a slow reply is a sign of overload. Silence is not, so lost messages, partitions and
// elections do not slow a client down. Delays count from the lowest latency that the client has
// seen, so a long distance is no sign of overload either.
#pragma once

#include <cstdint>
#include <optional>

#include "core/base/time.hpp"

namespace lockstep {

class CongestionControl {
 public:
  // The window begins at `pipeline`, or at a small size if that is unlimited (UINT32_MAX).
  CongestionControl(Duration timeout, std::uint32_t pipeline);

  void started() { ++under_way_; }
  // An operation that the client started at `start` has ended, with or without a result.
  void ended(Instant now, Instant start);
  // An open operation has got its result. Its latest attempt was sent at `asked`.
  void replied(Instant now, Instant start, Instant asked);
  // A result has arrived for an operation that had ended, so an attempt was slow rather than lost.
  void replied_late(Instant now);

  [[nodiscard]] bool may_start() const { return under_way_ < window_; }
  // The servers would probably finish the operation after its deadline, so it should not start.
  [[nodiscard]] bool is_too_late(Instant now, Instant deadline) const;
  [[nodiscard]] Duration attempt_timeout(Duration configured) const;

  friend bool operator==(const CongestionControl&, const CongestionControl&) = default;

 private:
  [[nodiscard]] Duration latency_limit(std::int64_t divisor) const;
  void observe(Instant now, Duration response_time);

  Duration timeout_;
  std::uint64_t window_;
  std::uint64_t under_way_ = 0;
  std::optional<Duration> lowest_latency_;
  Duration last_latency_;   // of the operation that ended last, including its retries
  Duration response_time_;  // the estimated time in which a server answers one attempt
  std::optional<Instant> reduced_at_;
};

}  // namespace lockstep
