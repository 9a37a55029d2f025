// Messages beyond a limit are dropped, by each node for itself. Who lacks what its source has
// dropped goes on behind it.
#include <algorithm>

#include "core/lamport/lamport.hpp"

namespace lockstep::lamport {

bool Lamport::is_needed(const Entry& entry) const {
  const auto* multicast = std::get_if<Multicast>(&mode_);
  return log_.durable(entry.stamp.node) < entry.number ||
         pending_.contains({entry.stamp.node, entry.number}) ||
         (multicast != nullptr && multicast->unshown.contains(entry.stamp));
}

void Lamport::drop_oldest(Instant now) {
  std::uint32_t dropped = 0;
  const auto drop = [&](const Entry& entry) {
    if (dropped == most_in_a_step || is_needed(entry)) return false;
    log_.drop(entry.stamp.node, entry.number);
    ++dropped;
    return true;
  };
  if (const Counts* const expired = retention_.expired(now)) {
    for (const auto& [stream, upto] : *expired) {
      while (log_.dropped(stream) < upto && drop(log_.at(stream, log_.dropped(stream).next())))
        continue;
    }
  }
  // A sixteenth more, or each message would cost a Summary.
  if (const std::uint64_t limit = config_.keep_bytes; limit > 0 && log_.bytes() > limit) {
    while (log_.bytes() > limit - limit / 16 && drop(*log_.oldest())) continue;
  }
  if (retention_.date(now, log_.durable()) || dropped > 0) due_ = std::max(due_, Due::summary);
}

// A stream has no gap, so what is here of it goes as well, in several steps if that is much. Not
// while any of it is being written or waited for.
void Lamport::pass_over() {
  for (const auto& [stream, upto] : std::exchange(to_pass_, {})) {
    if (stream == stream_ || upto <= log_.last(stream)) continue;
    const Number slice(log_.dropped(stream).value() + most_in_a_step);
    const Number next = slice < log_.last(stream) ? slice : upto;
    const auto awaited = pending_.lower_bound({stream, Number()});
    const bool is_busy = log_.durable(stream) < log_.last(stream) ||
                         (awaited != pending_.end() && awaited->first.first == stream);
    if (is_busy || next < upto) to_pass_[stream] = upto;
    if (is_busy) continue;
    if (auto* multicast = std::get_if<Multicast>(&mode_)) {
      for (Number gone = log_.dropped(stream); gone < std::min(next, log_.last(stream));)
        multicast->unshown.erase(log_.at(stream, ++gone).stamp);
    }
    log_.drop(stream, next);
    due_ = Due::binding;
    unpark(stream);
  }
}

}  // namespace lockstep::lamport
