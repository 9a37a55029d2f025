// The virtual clocks.
#pragma once
#ifdef __x86_64__

#include "sim/hosted/supervisor/program_state.hpp"

namespace lockstep::sim::supervisor {

class Clocks {
 public:
  explicit Clocks(Jobs& jobs) : jobs_(jobs) {}

  [[nodiscard]] Duration origin_of(clockid_t clock) const;
  Duration read_clock(Thread& thread, clockid_t clock);
  void follow_wall_clock();
  [[nodiscard]] Instant deadline_of(timespec time, clockid_t clock, bool absolute) const;
  // How long a reading takes that begins at this instant. The vDSO computes the same.
  [[nodiscard]] Duration time_of_reading(Instant at) const;

 private:
  Jobs& jobs_;
  Duration wall_clock_offset_;
};

}  // namespace lockstep::sim::supervisor

#endif
