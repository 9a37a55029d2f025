// Settings of the supervising thread, shared by all programs that it supervises at one time.
#pragma once

#include <sched.h>
#include <signal.h>
#include <time.h>

#include <memory>

#include "core/base/time.hpp"

namespace lockstep::sim::supervisor {

// Keeps this thread, and so the programs that it starts, on one processor. Only one of them runs at
// a time, and waking another processor would take most of the time of an intercepted call.
class Host {
 public:
  [[nodiscard]] static std::shared_ptr<Host> shared();
  Host();
  ~Host();
  Host(const Host&) = delete;
  Host& operator=(const Host&) = delete;

  static constexpr Duration tick = milliseconds(10);

  // While this exists, blocking calls of this thread fail with EINTR once in every tick.
  class Ticking {
   public:
    explicit Ticking(const Host& host);
    ~Ticking();

   private:
    timer_t timer_;
  };

 private:
  cpu_set_t allowed_{};
  struct sigaction previous_action_ {};
  timer_t timer_{};
};

}  // namespace lockstep::sim::supervisor
