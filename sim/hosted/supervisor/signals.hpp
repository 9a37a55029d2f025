// Signals that the program sends, and the waits that they end.
#pragma once
#ifdef __x86_64__

#include "sim/hosted/supervisor/program_state.hpp"

namespace lockstep::sim::supervisor {

class Signals {
 public:
  explicit Signals(Jobs& jobs) : jobs_(jobs) {}

  void send_signal(Thread& thread);
  bool wake_for_signal();

 private:
  [[nodiscard]] bool is_target(Thread& sender, const Thread& other) const;
  long interrupt_sleep(Thread& thread) const;

  Jobs& jobs_;
};

}  // namespace lockstep::sim::supervisor

#endif
