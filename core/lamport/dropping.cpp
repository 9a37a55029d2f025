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
  constexpr std::uint32_t most_in_a_step = 4096;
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

// A stream has no gap, so what is here of it goes as well. Not while any of that is being written
// or waited for: it is asked for again.
void Lamport::pass_over(const Counts& dropped) {
  for (const auto& [stream, upto] : dropped) {
    const auto awaited = pending_.lower_bound({stream, Number()});
    if (stream == stream_ || upto <= log_.last(stream) ||
        log_.durable(stream) < log_.last(stream) ||
        (awaited != pending_.end() && awaited->first.first == stream))
      continue;
    if (auto* multicast = std::get_if<Multicast>(&mode_))
      std::erase_if(multicast->unshown,
                    [of = stream](const auto& one) { return one.first.node == of; });
    log_.drop(stream, upto);
    due_ = Due::binding;
    unpark(stream);
  }
}

}  // namespace lockstep::lamport
