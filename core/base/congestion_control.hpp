// Decides how many operations a client may have under way, and how soon the client retries, so that
// an overloaded cluster keeps answering within the timeout.
//
// Slow replies shrink a window of operations. Delays count from the lowest latency that the client
// has seen, so a long distance is no sign of overload. If even one operation from each client is
// too much, the client also pauses between operations. An overloaded cluster may not reply at all,
// so silence also causes pauses. `max_pause` limits how much they delay the end of an outage.
#pragma once

#include <cstdint>
#include <optional>

#include "core/base/random.hpp"
#include "core/base/time.hpp"

namespace lockstep {

class CongestionControl {
 public:
  // The window begins at `pipeline`, or at a small size if that is unlimited (UINT32_MAX).
  CongestionControl(Duration timeout, std::uint32_t pipeline, Duration max_pause,
                    std::uint64_t seed);

  void started(Instant now);
  // An operation that the client started at `start` has ended, with or without a result.
  void ended(Instant now, Instant start);
  // An open operation has got its result. Its latest attempt was sent at `asked`.
  void replied(Instant now, Instant start, Instant asked);
  // An open operation has reached its deadline.
  void timed_out(Instant now);
  // A result has arrived for an operation that had ended, so an attempt was slow rather than lost.
  void replied_late(Instant now);

  [[nodiscard]] bool may_start(Instant now) const {
    return under_way_ < window_ && !paused_until(now);
  }
  [[nodiscard]] std::optional<Instant> paused_until(Instant now) const {
    return resumes_at_ > now ? resumes_at_ : std::nullopt;
  }
  // The servers would probably finish the operation after its deadline, so it should not start.
  [[nodiscard]] bool is_too_late(Instant now, Instant deadline) const;
  [[nodiscard]] Duration attempt_timeout(Duration configured) const;
  // The shortest time until the next attempt. It grows while no result arrives.
  [[nodiscard]] Duration backoff(Instant now) const;

  friend bool operator==(const CongestionControl&, const CongestionControl&) = default;

 private:
  [[nodiscard]] Duration latency_limit(std::int64_t divisor) const;
  void observe(Instant now, Duration response_time);
  void adjust_pause(Instant now, Duration latency);
  void pause_for(Instant now, Duration longest);

  Duration timeout_;
  Duration max_pause_;
  std::uint64_t window_;
  std::uint64_t under_way_ = 0;
  std::optional<Duration> lowest_latency_;
  Duration last_latency_;   // of the operation that ended last, including its retries
  Duration response_time_;  // the estimated time in which a server answers one attempt
  std::optional<Instant> reduced_at_;
  Duration pause_;  // between a result and the next operation
  std::optional<Instant> resumes_at_;
  std::optional<Instant> silent_since_;  // none while no result is awaited
  bool awaits_late_reply_ = false;       // an operation has timed out since the last result
  Random random_;
};

}  // namespace lockstep
