// Finds the stack of a server's crash while the process still exists.
//
// Many servers catch a fault, print a report, and then abort, exit or raise the signal again.
// Others handle faults and go on. The registers at a caught fault are therefore only remembered. If
// the process ends while the handler is still running, that fault is the crash.
#pragma once
#ifdef __x86_64__

#include <deque>
#include <map>
#include <memory>

#include "sim/hosted/supervisor/inspection.hpp"
#include "sim/hosted/supervisor/program_state.hpp"

namespace lockstep::sim::supervisor {

// Whether a death by this signal shows a defect of the program.
[[nodiscard]] bool is_crash_signal(int signal);

class Crashes {
 public:
  explicit Crashes(Jobs& jobs) : jobs_(jobs) {}

  void before_signal(const Thread& thread, const siginfo_t& signal);  // as the kernel has it
  void before_exit(const Thread& thread, int code);                   // of the whole process
  // Call this when the process has ended or starts another program. Null if it has not crashed.
  std::shared_ptr<const Crash> take(pid_t process);

  // The given thread comes first in the core file, with that signal.
  [[nodiscard]] StoppedProcess stopped_process(const Thread& first, int signal) const;

 private:
  struct Fault {
    pid_t thread = 0;
    siginfo_t signal{};
    Registers registers{};
    std::uint64_t blocked = 0;  // the thread's signal mask before the handler
    Instant at;
  };
  [[nodiscard]] const Fault* fault_being_handled(const Thread& thread) const;
  void record(const Thread& thread, const Fault& fault);

  Jobs& jobs_;
  std::map<pid_t, std::deque<Fault>> caught_;  // the latest ones of each process
  std::map<pid_t, std::shared_ptr<const Crash>> crashed_;
};

}  // namespace lockstep::sim::supervisor

#endif
