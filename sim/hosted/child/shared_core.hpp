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
  ~SharedCore() { place(Placement::free); }
  SharedCore(const SharedCore&) = delete;
  SharedCore& operator=(const SharedCore&) = delete;

  void next_turn() {
    turn_ = (turn_ + 1) % period;
    place(turn_ < free_turns ? Placement::free : Placement::together);
  }

  // Keeps the child off this thread's core until next_turn().
  void separate() { place(Placement::apart); }
  [[nodiscard]] bool can_separate() const { return usable_ && CPU_COUNT(&allowed_) > 1; }

 private:
  enum class Placement { free, together, apart };
  static constexpr unsigned period = 1000, free_turns = 8;

  void place(Placement placement) {
    if (!usable_ || placement == placement_) return;
    placement_ = placement;
    cpu_set_t own = allowed_, others = allowed_;
    if (placement != Placement::free) {
      const auto current = static_cast<unsigned>(sched_getcpu());
      CPU_ZERO(&own);
      CPU_SET(current, &own);
      CPU_CLR(current, &others);
    }
    (void)sched_setaffinity(0, sizeof own, &own);
    (void)sched_setaffinity(child_, sizeof own, placement == Placement::apart ? &others : &own);
  }

  pid_t child_;
  cpu_set_t allowed_{};
  bool usable_;
  Placement placement_ = Placement::free;
  static inline thread_local unsigned turn_ = 0;  // continues across runs, which may be short
};

}  // namespace lockstep::child
