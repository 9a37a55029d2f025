#include "core/base/congestion_control.hpp"

#include <algorithm>
#include <utility>

namespace lockstep {

CongestionControl::CongestionControl(Duration timeout, std::uint32_t pipeline, Duration max_pause,
                                     std::uint64_t seed)
    : timeout_(timeout),
      max_pause_(max_pause),
      window_(pipeline == UINT32_MAX ? 1 : pipeline),
      random_(seed) {}

void CongestionControl::started(Instant now) {
  ++under_way_;
  if (!silent_since_) silent_since_ = now;
}

void CongestionControl::ended(Instant now, Instant start) {
  --under_way_;
  last_latency_ = now - start;
}

// The result may belong to any attempt, so the response time lies between the age of the latest
// attempt and the latency. While replies are quick, the window doubles in each round trip.
void CongestionControl::replied(Instant now, Instant start, Instant asked) {
  const Duration latency = now - start;
  if (under_way_ == 1) adjust_pause(now, latency);
  lowest_latency_ = std::min(lowest_latency_.value_or(latency), latency);
  if (latency <= latency_limit(8) && pause_ == Duration()) ++window_;
  observe(now, std::min(std::max(response_time_, now - asked), latency));
  awaits_late_reply_ = false;
  silent_since_ = under_way_ > 1 ? std::optional(now) : std::nullopt;
}

// The operation may still be in a queue. If so, its late reply corrects the pause.
void CongestionControl::timed_out(Instant now) {
  awaits_late_reply_ = true;
  const Duration silence = now - silent_since_.value_or(now);
  if (silence >= timeout_ / 2) pause_for(now, pause_ + silence * 3);
}

void CongestionControl::replied_late(Instant now) {
  observe(now, last_latency_);
  if (!std::exchange(awaits_late_reply_, false)) return;
  adjust_pause(now, std::max(now - silent_since_.value_or(now), last_latency_));
  silent_since_ = under_way_ > 0 ? std::optional(now) : std::nullopt;
}

bool CongestionControl::is_too_late(Instant now, Instant deadline) const {
  return deadline - now < std::clamp(response_time_ * 2, timeout_ / 2, timeout_ - timeout_ / 8);
}

Duration CongestionControl::attempt_timeout(Duration configured) const {
  return std::max(configured, std::min(response_time_ * 2, timeout_ / 2));
}

// A retry loads the cluster like a new operation, so a retry also waits for the pause.
Duration CongestionControl::backoff(Instant now) const {
  return std::clamp(now - silent_since_.value_or(now), pause_, max_pause_);
}

// The lowest latency, plus a share of the time from there to the timeout.
Duration CongestionControl::latency_limit(std::int64_t divisor) const {
  const Duration lowest = lowest_latency_.value_or(Duration());
  return lowest + (timeout_ - lowest) / divisor;
}

// An attempt from before the last reduction does not show whether that reduction was enough.
void CongestionControl::observe(Instant now, Duration response_time) {
  response_time_ = response_time;
  if (response_time <= latency_limit(4) || (reduced_at_ && now - *reduced_at_ < response_time))
    return;
  const std::uint64_t half = std::max<std::uint64_t>(std::min(window_, under_way_) / 2, 1);
  window_ = response_time < timeout_ ? half : 1;
  reduced_at_ = now;
}

// A saturated cluster serves each client once in a fixed period, so time that is added to the mean
// pause comes off the latency. A client with a long pause accepts a higher latency, which evens out
// the clients' shares.
void CongestionControl::adjust_pause(Instant now, Duration latency) {
  const Duration target =
      std::max(timeout_ / 3, latency_limit(8)) + std::min(pause_ / 64, timeout_ / 8);
  const Duration above_lowest = latency - lowest_latency_.value_or(Duration());
  if (latency < timeout_ / 8) {
    pause_ = pause_ - pause_ / 8;
  } else if (std::max(above_lowest, Duration() - above_lowest) < timeout_ / 64) {
    pause_ = pause_ / 2;  // a latency that stays the same comes from distance, not from a queue
  }
  pause_ = std::clamp(pause_ + (latency - target) * 2, Duration(), max_pause_);
  pause_for(now, pause_);
}

// The pause is random, so that clients that stopped together do not resume together.
void CongestionControl::pause_for(Instant now, Duration longest) {
  resumes_at_.reset();
  if (longest == Duration() || max_pause_ == Duration()) return;
  window_ = 1;
  resumes_at_ = now + random_.between(Duration(), std::min(longest, max_pause_));
}

}  // namespace lockstep
