// Keeps this thread and a child process on one processor core while they take turns. Waking an idle
// core costs more than a whole step, especially in a virtual machine.
//
// Both are released at intervals, so that the kernel can still spread parallel runs over the cores.
// Where the kernel refuses to pin them, runs are only slower.
#pragma once

#include <sched.h>
#include <sys/types.h>

namespace lockstep::child {

class SharedCore {
 public:
  explicit SharedCore(pid_t child)
      : child_(child), usable_(sched_getaffinity(0, sizeof allowed_, &allowed_) == 0) {}
  ~SharedCore() { confine(allowed_); }
  SharedCore(const SharedCore&) = delete;
  SharedCore& operator=(const SharedCore&) = delete;

  void next_turn() {
    turn_ = (turn_ + 1) % period;
    if (turn_ == 0) confine(allowed_);
    if (turn_ != free_turns) return;
    cpu_set_t current;
    CPU_ZERO(&current);
    CPU_SET(static_cast<unsigned>(sched_getcpu()), &current);
    confine(current);
  }

 private:
  static constexpr unsigned period = 1000, free_turns = 8;

  void confine(const cpu_set_t& cores) const {
    if (!usable_) return;
    (void)sched_setaffinity(0, sizeof cores, &cores);
    (void)sched_setaffinity(child_, sizeof cores, &cores);
  }

  pid_t child_;
  cpu_set_t allowed_{};
  bool usable_;
  unsigned turn_ = 0;
};

}  // namespace lockstep::child
