// Undoes what the supervisor's own traps do to the signals of a program.
//
// A trapped rdtsc or cpuid raises SIGSEGV, and a single step raises SIGTRAP. If the thread blocks
// or ignores that signal, the kernel first resets the action of the whole process to the default,
// and unblocks the signal. The supervisor therefore watches the actions of these two signals.
#pragma once
#ifdef __x86_64__

#include <cstdint>
#include <map>
#include <optional>

#include "sim/hosted/supervisor/program_state.hpp"

namespace lockstep::sim::supervisor {

class TrapSignals {
 public:
  // The filter lets rt_sigaction() pass if this is its fifth argument, which the kernel ignores.
  static constexpr unsigned own_call_mark = 0x6c6b7374;

  explicit TrapSignals(Jobs& jobs) : jobs_(jobs) {}

  void note_action(const Thread& thread, Registers call);  // at the start of rt_sigaction()
  void note_delivery(const Thread& thread, int signal);
  void note_fork(pid_t parent, pid_t child);
  void note_exec(pid_t process);
  void forget(pid_t process) { actions_.erase(process); }

  // Call this after a trap that the program must not see. If the caller does not know whether the
  // signal was blocked, only the loss of a handler shows that.
  void repair(Thread& thread, int signal, std::optional<bool> was_blocked = {});
  // Whether the signal has a handler that runs without blocking it.
  [[nodiscard]] bool is_reentrant(pid_t process, int signal) const;

 private:
  struct Action {  // as the kernel takes it
    Address handler = 0;
    std::uint64_t flags = 0, restorer = 0, mask = 0;
  };
  [[nodiscard]] Action action_of(pid_t process, int signal) const;
  void install(Thread& thread, int signal, const Action& action);

  Jobs& jobs_;
  std::map<pid_t, std::map<int, Action>> actions_;
};

}  // namespace lockstep::sim::supervisor

#endif
