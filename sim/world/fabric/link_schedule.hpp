// The times at which one link is reserved. A packet that still waits at an earlier link reserves a
// later link ahead of time, and other packets can use the gap before it.
#pragma once

#include <cstddef>
#include <vector>

#include "sim/world/utilisation.hpp"

namespace lockstep::sim {

class LinkSchedule {
 public:
  explicit LinkSchedule(TimeWindow window) : meter(window) {}

  // Reserves the first `length` of free time from `earliest` on, and returns when that time ends.
  // REQUIRES: now <= earliest, and `now` never decreases.
  [[gnu::always_inline]] Instant reserve(Instant now, Instant earliest, Duration length) {
    if (last_.ends <= now) {
      meter.work(last_.begins, last_.ends);
      last_ = {earliest, earliest + length};
      return last_.ends;
    }
    if (earliest < last_.begins || earliest > last_.ends)
      return reserve_gaps(now, earliest, length);
    return last_.ends = last_.ends + length;
  }
  // Gives the meter all busy time up to the end of the run.
  void finish(Instant now);
  [[nodiscard]] bool is_free_from(Instant now) const { return last_.ends <= now; }

  // Keeps a copy of the reservations from `now` on.
  void remember(Instant now);
  // Whether the reservations from `now` on equal the copy, apart from a shift in time.
  [[nodiscard]] bool repeats(Instant now);
  // Moves all reservations. REQUIRES: repeats() was the previous call.
  void postpone(Duration by);

  Meter meter;

 private:
  struct Busy {
    Instant begins, ends;
  };
  Instant reserve_gaps(Instant now, Instant earliest, Duration length);
  void forget_past(Instant now);
  // Gives the meter all busy time up to `now`, including the start of the current interval.
  void cut_at(Instant now);

  Busy last_;
  std::vector<Busy> earlier_;  // in order, without overlaps; in use from first_ on
  std::size_t first_ = 0;
  std::vector<Busy> remembered_;  // last_ is at the end
  Instant remembered_at_;
};

}  // namespace lockstep::sim
