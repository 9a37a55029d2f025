#include "sim/hosted/supervisor/jobs.hpp"
#ifdef __x86_64__

#include <sys/syscall.h>
#include <sys/wait.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <utility>

namespace lockstep::sim::supervisor {

// Whether the sender's kill(), tkill() or tgkill() reaches the other thread's process.
bool Signals::is_target(Thread& sender, const Thread& other) const {
  const pid_t target = jobs_.ids.real_id(sender.int_argument(0));
  if (!other.is_alive() && other.wait != Wait::zombie) return false;
  if (target > 0) return other.id == target;
  return getpgid(other.id) == (target == 0 ? getpgid(sender.id) : -target);
}

void Signals::send_signal(Thread& thread) {
  const bool two_ids = thread.call.call() == SYS_tgkill;
  const int signal = thread.int_argument(two_ids ? 2 : 1);
  const pid_t target = jobs_.ids.real_id(thread.int_argument(0));
  // A server is alone on its machine.
  if (jobs_.is_server && target != 0 && !jobs_.ids.knows(std::abs(target)))
    return thread.answer(-ESRCH);
  if (signal == SIGSTOP || signal == SIGCONT) {
    bool found = false;
    for (const Thread& other : jobs_.threads) {
      if (!is_target(thread, other)) continue;
      found = true;
      if (std::exchange(other.group->stopped, signal == SIGSTOP) != (signal == SIGSTOP))
        other.group->unreported_status = signal == SIGSTOP ? W_STOPCODE(SIGSTOP) : 0xffff;
    }
    if (found && signal == SIGSTOP) return thread.answer(0);
  }
  for (const Thread& other : jobs_.threads) {
    if (other.process_id != thread.process_id && is_target(thread, other))
      other.group->signal_from_other = signal;
  }
  const long result = two_ids ? jobs_.ids.attempt_with_real_ids(thread, {0, 1})
                              : jobs_.ids.attempt_with_real_ids(thread, {0});
  thread.answer(result);
  jobs_.signals_pending = true;
  if (result != 0 || signal != SIGKILL) return;
  // This signal alone acts on stopped threads.
  for (const Thread& other : jobs_.threads)
    if (is_target(thread, other)) jobs_.lifecycle.reap_process(other.process_id);
}

// Ends the wait of one thread that has a signal to handle. Returns whether there was one.
bool Signals::wake_for_signal() {
  jobs_.signals_pending = false;
  for (Thread& thread : jobs_.threads) {
    if (!thread.is_alive()) continue;
    const PendingSignals signals = thread.pending_signals();
    if (signals.pending != 0 || (jobs_.descriptors.has_signalfd() && signals.held != 0))
      jobs_.signals_pending = true;
    if ((signals.pending & ~signals.blocked) == 0 || thread.wait == Wait::vfork ||
        thread.wait == Wait::device || !thread.interruptible || thread.group->stopped)
      continue;
    const bool may_restart = thread.wait == Wait::kernel || thread.wait == Wait::input ||
                             (thread.wait == Wait::futex && thread.interrupted == restart_sys);
    thread.read_deferred = false;
    if (may_restart && thread.at_entry) {
      thread.set(thread.call.returning(0));
      try {
        jobs_.execution.attempt(thread);  // moves on to the end of the call, without executing it
      } catch (const ThreadDied&) {
        jobs_.lifecycle.reap_process(thread.process_id);
        return true;
      }
    }
    if (may_restart) {
      jobs_.waits.store_time_left(thread);
      Registers interrupted = thread.call;  // the kernel restarts the call if the handler asks
      interrupted.rax = static_cast<Address>(thread.interrupted);
      thread.set(interrupted);
    } else if (thread.wait == Wait::futex) {
      end_futex_wait(thread, -EINTR);
    } else if (!thread.is_held_back()) {
      thread.answer(thread.wait == Wait::sleep ? interrupt_sleep(thread) : -EINTR);
    }
    thread.wait = Wait::none;
    thread.interrupt();  // makes the kernel look at the signals of the whole process
    return true;
  }
  return false;
}

// Stores the remaining time, and returns the result of the call.
long Signals::interrupt_sleep(Thread& thread) const {
  const bool has_flags = thread.call.call() == SYS_clock_nanosleep;
  if (has_flags && (thread.argument(1) & TIMER_ABSTIME) != 0) return -EINTR;
  try {
    thread.write(thread.argument(has_flags ? 3 : 1), timespec_of(*thread.deadline - jobs_.now));
  } catch (const BadAddress&) {
    return -EFAULT;
  }
  return -EINTR;
}

}  // namespace lockstep::sim::supervisor

#endif
