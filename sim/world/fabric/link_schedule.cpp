#include "sim/world/fabric/link_schedule.hpp"

#include <algorithm>

namespace lockstep::sim {

void LinkSchedule::finish(Instant now) {
  earlier_.push_back(last_);
  for (; first_ < earlier_.size(); ++first_)
    meter.work(earlier_[first_].begins, std::min(now, earlier_[first_].ends));
  last_ = {};
}

void LinkSchedule::forget_past(Instant now) {
  for (; first_ < earlier_.size() && earlier_[first_].ends <= now; ++first_)
    meter.work(earlier_[first_].begins, earlier_[first_].ends);
  if (first_ <= earlier_.size() / 2) return;
  earlier_.erase(earlier_.begin(), earlier_.begin() + static_cast<std::ptrdiff_t>(first_));
  first_ = 0;
}

Instant LinkSchedule::reserve_gaps(Instant now, Instant earliest, Duration length) {
  forget_past(now);
  earlier_.push_back(last_);
  if (earliest > last_.ends) {
    last_ = {earliest, earliest + length};
    return last_.ends;
  }
  const auto from =
      std::partition_point(earlier_.begin() + static_cast<std::ptrdiff_t>(first_), earlier_.end(),
                           [earliest](const Busy& busy) { return busy.ends < earliest; });
  Instant ends = earliest + length;
  auto to = from;
  for (; to != earlier_.end() && (to->begins < ends || to->begins <= earliest); ++to)
    ends = ends + (to->ends - std::max(to->begins, earliest));
  // The reservation and the intervals that it surrounds or touches become one interval.
  Busy merged{std::min(earliest, from->begins), ends};
  if (to != earlier_.end() && to->begins == ends) merged.ends = (to++)->ends;
  if (from == to) {
    earlier_.insert(from, merged);
  } else {
    *from = merged;
    earlier_.erase(from + 1, to);
  }
  last_ = earlier_.back();
  earlier_.pop_back();
  return ends;
}

}  // namespace lockstep::sim
