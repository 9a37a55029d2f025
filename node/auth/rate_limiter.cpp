#include "node/auth/rate_limiter.hpp"

#include <algorithm>

namespace lockstep::node {

bool RateLimiter::seat(kv::TokenId id, std::size_t limit, std::shared_ptr<void>& slot) {
  const auto& seat = accounts_[id].seat;
  if (slot == seat) return true;
  slot.reset();
  const auto taken = static_cast<std::size_t>(seat.use_count() - 1);
  if (taken >= (limit == 0 ? connections_ : limit)) return false;
  slot = seat;
  return true;
}

bool RateLimiter::spend(kv::TokenId id, std::uint32_t rate, Instant now) {
  if (rate == 0) return true;
  Instant& paid_until = accounts_[id].paid_until;
  const Duration each = seconds(1) / rate;
  const Instant from = std::max(paid_until, now);
  if (from + each > now + seconds(1)) return false;
  paid_until = from + each;
  return true;
}

void RateLimiter::owe(kv::TokenId id, std::uint32_t rate, std::size_t count) {
  if (rate == 0) return;
  Instant& paid_until = accounts_[id].paid_until;
  paid_until = paid_until + seconds(1) / rate * static_cast<std::int64_t>(count);
}

}  // namespace lockstep::node
