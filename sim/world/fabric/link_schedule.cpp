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

void LinkSchedule::cut_at(Instant now) {
  if (first_ < earlier_.size()) forget_past(now);
  Busy& current = first_ < earlier_.size() ? earlier_[first_] : last_;
  if (current.begins >= now) return;
  meter.work(current.begins, std::min(current.ends, now));
  current = {now, std::max(current.ends, now)};
}

void LinkSchedule::remember(Instant now) {
  cut_at(now);
  remembered_.clear();
  for (std::size_t i = first_; i < earlier_.size(); ++i) remembered_.push_back(earlier_[i]);
  remembered_.push_back(last_);
  remembered_at_ = now;
}

bool LinkSchedule::repeats(Instant now) {
  cut_at(now);
  const auto is_shifted = [by = now - remembered_at_](const Busy& was, const Busy& busy) {
    return busy.begins == was.begins + by && busy.ends == was.ends + by;
  };
  return is_shifted(remembered_.back(), last_) &&
         std::equal(remembered_.begin(), remembered_.end() - 1,
                    earlier_.begin() + static_cast<std::ptrdiff_t>(first_), earlier_.end(),
                    is_shifted);
}

void LinkSchedule::postpone(Duration by) {
  for (std::size_t i = first_; i < earlier_.size(); ++i)
    earlier_[i] = {earlier_[i].begins + by, earlier_[i].ends + by};
  last_ = {last_.begins + by, last_.ends + by};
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
