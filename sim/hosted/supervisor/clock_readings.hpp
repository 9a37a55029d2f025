// Readings of the clock that need no stop.
#pragma once
#ifdef __x86_64__

#include <cstdint>

#include "sim/hosted/supervisor/program_state.hpp"

namespace lockstep::sim::supervisor {

class ClockReadings {
 public:
  explicit ClockReadings(Jobs& jobs) : jobs_(jobs) {}

  Address map_vdso(Thread& thread, Address kernel_vdso);
  void grant_readings(const Thread& thread);
  bool count_readings(Thread& thread);
  void end_grant() { granted_readings_ = 0; }

 private:
  Jobs& jobs_;
  std::int64_t granted_readings_ = 0;  // to the running thread, and not counted yet
};

}  // namespace lockstep::sim::supervisor

#endif
