#include "core/base/congestion_control.hpp"

#include <algorithm>

namespace lockstep {

CongestionControl::CongestionControl(Duration timeout, std::uint32_t pipeline)
    : timeout_(timeout), window_(pipeline == UINT32_MAX ? 1 : pipeline) {}

void CongestionControl::ended(Instant now, Instant start) {
  --under_way_;
  last_latency_ = now - start;
}

// The result may belong to any attempt, so the response time lies between the age of the latest
// attempt and the latency. While replies are quick, the window doubles in each round trip.
void CongestionControl::replied(Instant now, Instant start, Instant asked) {
  const Duration latency = now - start;
  lowest_latency_ = std::min(lowest_latency_.value_or(latency), latency);
  if (latency <= latency_limit(8)) ++window_;
  observe(now, std::min(std::max(response_time_, now - asked), latency));
}

void CongestionControl::replied_late(Instant now) { observe(now, last_latency_); }

bool CongestionControl::is_too_late(Instant now, Instant deadline) const {
  return deadline - now < std::clamp(response_time_ * 2, timeout_ / 2, timeout_ - timeout_ / 8);
}

Duration CongestionControl::attempt_timeout(Duration configured) const {
  return std::max(configured, std::min(response_time_ * 2, timeout_ / 2));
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

}  // namespace lockstep
