// Lets the monitor thread of a Go server sleep.
#pragma once
#ifdef __x86_64__

#include "sim/hosted/supervisor/program_state.hpp"

namespace lockstep::sim::supervisor {

class GoMonitor {
 public:
  explicit GoMonitor(Jobs& jobs) : jobs_(jobs) {}

  [[nodiscard]] static bool is_go_program(const Thread& thread);
  Duration prolong_monitor_sleep(Thread& thread, Duration length);
  void alert_monitor(Thread& waiting);

 private:
  Jobs& jobs_;
};

}  // namespace lockstep::sim::supervisor

#endif
