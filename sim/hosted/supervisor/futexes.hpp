// Futexes. The kernel never sees a waiter.
#pragma once
#ifdef __x86_64__

#include "sim/hosted/supervisor/program_state.hpp"

namespace lockstep::sim::supervisor {

class Futexes {
 public:
  explicit Futexes(Jobs& jobs) : jobs_(jobs) {}

  void futex(Thread& thread);
  void wake_changed_futexes(const Thread& ended);

 private:
  void wait_on_futex(Thread& thread, clockid_t clock, bool absolute);
  void lock_futex(Thread& thread);

  Jobs& jobs_;
};

}  // namespace lockstep::sim::supervisor

#endif
