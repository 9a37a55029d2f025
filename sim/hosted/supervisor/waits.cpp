// System calls that block, and the timeouts and signals that end them.
#include "sim/hosted/supervisor/supervisor.hpp"
#ifdef __x86_64__

#include <linux/futex.h>
#include <sys/syscall.h>
#include <sys/sysmacros.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <climits>
#include <utility>

namespace lockstep::sim::supervisor {
namespace {

// Results of an interrupted call that only the kernel and a tracer see (linux/errno.h).
constexpr long restart_sys = -512, restart_no_handler = -514, restart_block = -516;

bool would_block(long result) {
  return result == -EINTR || (result <= restart_sys && result >= restart_block);
}

unsigned futex_bitset(Thread& thread) {
  const int operation = thread.int_argument(1) & FUTEX_CMD_MASK;
  const bool given = operation == FUTEX_WAIT_BITSET || operation == FUTEX_WAKE_BITSET;
  return given ? static_cast<unsigned>(thread.argument(5)) : FUTEX_BITSET_MATCH_ANY;
}

// Wakes up to `most` threads that wait on the waker's futex, the longest waiting first.
long wake_futex(std::list<Thread>& threads, Thread& waker, std::size_t most) {
  std::vector<Thread*> waiters;
  for (Thread& other : threads) {
    if (other.wait != Thread::Wait::futex) continue;
    if (other.process_id != waker.process_id) {
      // Shared memory may have another address there. A futex allows a needless wake-up.
      if (((other.argument(1) | waker.argument(1)) & FUTEX_PRIVATE_FLAG) == 0) other.answer(0);
    } else if (other.argument(0) == waker.argument(0) &&
               (futex_bitset(other) & futex_bitset(waker)) != 0) {
      waiters.push_back(&other);
    }
  }
  std::sort(waiters.begin(), waiters.end(),
            [](const Thread* a, const Thread* b) { return a->waiting_since < b->waiting_since; });
  waiters.resize(std::min(most, waiters.size()));
  for (Thread* waiter : waiters) waiter->answer(0);
  return static_cast<long>(waiters.size());
}

void clear_select_arguments(Thread& thread) {
  const std::vector<std::uint64_t> empty((thread.argument(0) % (1 << 20) + 63) / 64);
  for (const int set : {1, 2, 3}) {
    if (thread.argument(set) != 0)
      thread.write_bytes(thread.argument(set), empty.data(), empty.size() * sizeof empty[0]);
  }
  thread.write(thread.argument(4), timespec{});
}

}  // namespace

void Supervisor::futex(Thread& thread) {
  const int flags = thread.int_argument(1), operation = flags & FUTEX_CMD_MASK;
  switch (operation) {
    case FUTEX_WAIT:
    case FUTEX_WAIT_BITSET: {
      if (thread.read<int>(thread.argument(0)) != thread.int_argument(2))
        return thread.answer(-EAGAIN);
      if (thread.argument(3) == 0) return suspend(thread, Wait::futex, std::nullopt);
      const clockid_t clock = (flags & FUTEX_CLOCK_REALTIME) ? CLOCK_REALTIME : CLOCK_MONOTONIC;
      const auto timeout = thread.read<timespec>(thread.argument(3));
      return suspend(thread, Wait::futex, deadline_of(timeout, clock, operation != FUTEX_WAIT));
    }
    case FUTEX_WAKE:
    case FUTEX_WAKE_BITSET: return thread.answer(wake_futex(threads_, thread, thread.argument(2)));
    case FUTEX_REQUEUE:
    case FUTEX_CMP_REQUEUE: return thread.answer(wake_futex(threads_, thread, threads_.size()));
    default: return thread.answer(-ENOSYS);
  }
}

void Supervisor::read(Thread& thread) {
  const struct stat file = file_of(thread, thread.int_argument(0));
  const bool is_random = file.st_rdev == makedev(1, 8) || file.st_rdev == makedev(1, 9);
  if (S_ISCHR(file.st_mode) && is_random)
    return thread.answer(fill_randomly(thread, thread.argument(1), thread.argument(2)));
  // Some kernels call an eventfd a regular file, but its size is 0.
  const bool cannot_block = streams_.is_input(file) ? streams_.has_unread_input()
                                                    : S_ISREG(file.st_mode) && file.st_size > 0;
  if (cannot_block) return;
  thread.read_deferred = thread.int_argument(0) == STDIN_FILENO &&
                         is_original_stream(STDIN_FILENO) && thread.int_argument(2) > 0 &&
                         streams_.input_blocks();
  finish_or_wait(thread, thread.read_deferred ? restart_sys : attempt(thread));
  if (thread.wait == Wait::kernel && streams_.is_input(file)) thread.wait = Wait::input;
}

void Supervisor::write(Thread& thread) {
  bool has_output = thread.int_argument(0) == STDOUT_FILENO;
  if (!leave_write_to_kernel(thread)) {
    if (std::exchange(undrained_, 0) > 0) streams_.drain(step_);
    const std::size_t output_before = step_.output.size();
    if (!write_directly(thread)) write_in_kernel(thread);
    has_output = step_.output.size() > output_before;
  }
  if (has_output) {
    thread.polling = 0;
    thread.pause = Duration();
  } else if (!thread.retrying) {
    thread.polling += cost_of_write;
  }
}

// A write to stdout or stderr needs no answer if it fits into the pipe. The kernel executes it when
// the thread resumes, so nothing may hold the thread back after this call.
bool Supervisor::leave_write_to_kernel(Thread& thread) {
  const int stream = thread.int_argument(0);
  const std::size_t size = thread.argument(2);
  if (thread.call.call() != SYS_write || thread.retrying || stream == STDIN_FILENO ||
      !is_original_stream(stream) || size == 0 || size > PIPE_BUF - undrained_)
    return false;
  if (preempts_after_call_ || thread.polling + cost_of_write >= pause_at ||
      calls_in_step_ >= most_calls_in_step ||
      step_.output.size() + step_.errors.size() + PIPE_BUF > most_bytes_in_step)
    return false;
  undrained_ += size;
  return true;
}

// Takes a short write to stdout or stderr from the thread's memory, which saves a second stop.
bool Supervisor::write_directly(Thread& thread) {
  char bytes[1 << 14];
  const std::size_t size = thread.argument(2);
  if (thread.call.call() != SYS_write || size > sizeof bytes || thread.retrying) return false;
  std::string* const text = streams_.destination(file_of(thread, thread.int_argument(0)), step_);
  if (text == nullptr) return false;
  thread.read_bytes(thread.argument(1), bytes, size);
  text->append(bytes, size);
  thread.answer(static_cast<long>(size));
  return true;
}

// An interrupted write may be partial. Not every program expects that, so the rest follows here.
void Supervisor::write_in_kernel(Thread& thread) {
  if (thread.written > 0) {
    Registers rest = thread.call;
    rest.argument(1) += thread.written;
    rest.argument(2) -= thread.written;
    thread.set(rest);
  }
  long result = attempt(thread);
  const bool progress = streams_.drain(step_) || result > 0;
  if (thread.call.call() == SYS_write && result > 0) {
    thread.written += static_cast<std::size_t>(result);
    if (thread.written < thread.argument(2)) result = restart_sys;
  }
  if (thread.written > 0 && !would_block(result)) result = static_cast<long>(thread.written);
  finish_or_wait(thread, result);
  if (thread.written > 0) thread.interrupted = static_cast<long>(thread.written);
  if (progress) ++changes_;
}

// A call with a timeout. The kernel gets the same call without the timeout.
void Supervisor::poll(Thread& thread, int timeout_argument) {
  const long number = thread.call.call();
  const bool in_milliseconds =
      number == SYS_poll || number == SYS_epoll_wait || number == SYS_epoll_pwait;
  const Address timeout = thread.argument(timeout_argument);
  std::optional<Instant> deadline;
  if (thread.retrying) {
    deadline = thread.deadline;
  } else if (in_milliseconds) {
    if (const int count = static_cast<int>(timeout); count >= 0)
      deadline = clock_ + milliseconds(count);
  } else if (timeout != 0) {
    deadline =
        clock_ + duration_of(number == SYS_select ? timespec_of(thread.read<timeval>(timeout))
                                                  : thread.read<timespec>(timeout));
  }
  Registers endless = thread.call;
  endless.argument(timeout_argument) = in_milliseconds ? ~Address{0} : 0;
  thread.set(endless);
  finish_or_wait(thread, attempt(thread), deadline);
  const bool is_epoll =
      number == SYS_epoll_wait || number == SYS_epoll_pwait || number == SYS_epoll_pwait2;
  // After one needless attempt, more are likely.
  if (is_epoll && thread.retrying && thread.wait == Wait::kernel) watch_epoll(thread);
}

void Supervisor::wait_for_child(Thread& thread) {
  const bool is_waitid = thread.call.call() == SYS_waitid;
  const long result = attempt_with_real_ids(thread, {is_waitid ? 1 : 0});
  if (is_waitid && result == 0 && thread.argument(2) != 0) {
    auto child = thread.read<siginfo_t>(thread.argument(2));
    if (child.si_pid != 0) child.si_pid = virtual_id(child.si_pid);
    thread.write(thread.argument(2), child);
  }
  finish_or_wait(thread, result > 0 ? virtual_id(static_cast<pid_t>(result)) : result);
}

void Supervisor::finish_or_wait(Thread& thread, long result, std::optional<Instant> deadline) {
  if (result == -EAGAIN || would_block(result)) polled_ = true;
  if (result == -EAGAIN) thread.polling += cost_of_poll;
  if (!would_block(result)) return thread.answer(result);
  thread.interrupted = result == restart_block ? restart_no_handler : result;
  suspend(thread, Wait::kernel, deadline);
}

void Supervisor::time_out(Thread& thread) {
  const bool in_call = !thread.is_held_back();
  thread.wait = Wait::none;
  if (!in_call) return;
  switch (thread.call.call()) {
    case SYS_futex: return thread.answer(-ETIMEDOUT);
    case SYS_rt_sigtimedwait: return thread.answer(-EAGAIN);
    case SYS_select:
    case SYS_pselect6: try { clear_select_arguments(thread);
      } catch (const BadAddress&) {
        return thread.answer(-EFAULT);
      }
  }
  thread.answer(0);
}

void Supervisor::send_signal(Thread& thread) {
  const bool two_ids = thread.call.call() == SYS_tgkill;
  const long result =
      two_ids ? attempt_with_real_ids(thread, {0, 1}) : attempt_with_real_ids(thread, {0});
  thread.answer(result);
  signals_pending_ = true;
  if (result != 0 || thread.int_argument(two_ids ? 2 : 1) != SIGKILL) return;
  // This signal alone acts on stopped threads.
  const pid_t target = real_id(thread.int_argument(0));
  for (const Thread& other : threads_) {
    if (other.is_alive() && (other.id == target || getpgid(other.id) == -target))
      reap_process(other.process_id);
  }
}

// Ends the wait of one thread that has a signal to handle. Returns whether there was one.
bool Supervisor::wake_for_signal() {
  signals_pending_ = false;
  for (Thread& thread : threads_) {
    if (!thread.is_alive()) continue;
    const PendingSignals signals = thread.pending_signals();
    if (signals.pending != 0) signals_pending_ = true;
    if ((signals.pending & ~signals.blocked) == 0 || thread.wait == Wait::vfork) continue;
    if (std::exchange(thread.read_deferred, false)) {
      thread.set(thread.call.returning(0));
      try {
        attempt(thread);  // moves on to the end of the call, without reading
      } catch (const ThreadDied&) {
        reap_process(thread.process_id);
        return true;
      }
    }
    if (thread.wait == Wait::kernel || thread.wait == Wait::input) {
      Registers interrupted = thread.call;  // the kernel restarts the call if the handler asks
      interrupted.rax = static_cast<Address>(thread.interrupted);
      thread.set(interrupted);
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
long Supervisor::interrupt_sleep(Thread& thread) const {
  const bool has_flags = thread.call.call() == SYS_clock_nanosleep;
  if (has_flags && (thread.argument(1) & TIMER_ABSTIME) != 0) return -EINTR;
  try {
    thread.write(thread.argument(has_flags ? 3 : 1), timespec_of(*thread.deadline - clock_));
  } catch (const BadAddress&) {
    return -EFAULT;
  }
  return -EINTR;
}

}  // namespace lockstep::sim::supervisor

#endif
