// Settings of the supervising thread, shared by all programs that it supervises at one time.
#pragma once

#include <sched.h>
#include <signal.h>
#include <time.h>

#include <memory>
#include <optional>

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

  // While this exists, this thread's waitpid() with the option __WALL returns 0 once in every tick.
  // Other calls are restarted if the kernel allows that.
  class Ticking {
   public:
    explicit Ticking(const Host& host);
    ~Ticking();

   private:
    std::optional<timer_t> timer_;
  };
  // Ticks from now on, which saves two system calls for each Ticking.
  void keep_ticking();

 private:
  cpu_set_t allowed_{};
  struct sigaction previous_action_ {};
  timer_t timer_{};
  bool keeps_ticking_ = false;
};

}  // namespace lockstep::sim::supervisor
