#include "sim/hosted/supervisor/jobs.hpp"
#ifdef __x86_64__

#include <linux/futex.h>

#include <algorithm>
#include <cerrno>

namespace lockstep::sim::supervisor {
namespace {

int futex_operation(Thread& thread) { return thread.int_argument(1) & FUTEX_CMD_MASK; }

bool waits_for_lock(Thread& thread) {
  return futex_operation(thread) == FUTEX_LOCK_PI || futex_operation(thread) == FUTEX_LOCK_PI2;
}

unsigned futex_bitset(Thread& thread) {
  const int operation = futex_operation(thread);
  const bool given = operation == FUTEX_WAIT_BITSET || operation == FUTEX_WAKE_BITSET;
  return given ? static_cast<unsigned>(thread.argument(5)) : FUTEX_BITSET_MATCH_ANY;
}

// Wakes up to `most` threads that wait on a futex of the waker, the longest waiting first.
long wake_futex(std::list<Thread>& threads, Thread& waker, Address futex, std::size_t most) {
  std::vector<Thread*> waiters;
  for (Thread& other : threads) {
    if (other.wait != Thread::Wait::futex) continue;
    if (other.process_id != waker.process_id) {
      // Shared memory may have another address there. A futex allows a needless wake-up.
      if (((other.argument(1) | waker.argument(1)) & FUTEX_PRIVATE_FLAG) == 0)
        end_futex_wait(other, 0);
    } else if (other.argument(0) == futex && (futex_bitset(other) & futex_bitset(waker)) != 0) {
      waiters.push_back(&other);
    }
  }
  std::sort(waiters.begin(), waiters.end(),
            [](const Thread* a, const Thread* b) { return a->waiting_since < b->waiting_since; });
  waiters.resize(std::min(most, waiters.size()));
  for (Thread* waiter : waiters) end_futex_wait(*waiter, 0);
  return static_cast<long>(waiters.size());
}

// Changes the second futex of FUTEX_WAKE_OP, and returns whether its waiters are to be woken.
bool apply_futex_operation(Thread& thread) {
  const auto code = static_cast<unsigned>(thread.argument(5));
  const auto field = [&](int shift) { return static_cast<int>(code << (20 - shift)) >> 20; };
  const unsigned operation = code >> 28 & 7, comparison = code >> 24 & 15;
  const auto operand = code >> 31 != 0 ? 1U << (field(12) & 31) : static_cast<unsigned>(field(12));
  const auto old = thread.read<unsigned>(thread.argument(4));
  const std::array results{operand, old + operand, old | operand, old & ~operand, old ^ operand};
  const int left = static_cast<int>(old), right = field(0);
  const std::array holds{left == right, left != right,  (left < right),
                         left <= right, (left > right), left >= right};
  if (operation >= results.size() || comparison >= holds.size()) throw BadArgument();
  thread.write(thread.argument(4), results[operation]);
  return holds[comparison];
}

}  // namespace

void end_futex_wait(Thread& thread, long result) {
  if (!waits_for_lock(thread)) return thread.answer(result);
  thread.set(thread.call.repeating());
  thread.wait = Thread::Wait::none;
}

void Futexes::futex(Thread& thread) {
  const int operation = futex_operation(thread);
  const bool on_wall_clock = (thread.argument(1) & FUTEX_CLOCK_REALTIME) != 0;
  const auto wake = [&](int futex, std::size_t most) {
    return wake_futex(jobs_.threads, thread, thread.argument(futex), most);
  };
  switch (operation) {
    case FUTEX_WAIT:
    case FUTEX_WAIT_BITSET:
      if (thread.read<int>(thread.argument(0)) != thread.int_argument(2))
        return thread.answer(-EAGAIN);
      return wait_on_futex(thread, on_wall_clock ? CLOCK_REALTIME : CLOCK_MONOTONIC,
                           operation != FUTEX_WAIT);
    case FUTEX_WAKE:
    case FUTEX_WAKE_BITSET: return thread.answer(wake(0, thread.argument(2)));
    case FUTEX_CMP_REQUEUE:
      if (thread.read<int>(thread.argument(0)) != thread.int_argument(5))
        return thread.answer(-EAGAIN);
      [[fallthrough]];
    case FUTEX_REQUEUE: return thread.answer(wake(0, jobs_.threads.size()));
    case FUTEX_WAKE_OP: {
      const long second = apply_futex_operation(thread) ? wake(4, thread.argument(3)) : 0;
      return thread.answer(second + wake(0, thread.argument(2)));
    }
    case FUTEX_LOCK_PI:
    case FUTEX_LOCK_PI2:
    case FUTEX_TRYLOCK_PI: return lock_futex(thread);
    case FUTEX_UNLOCK_PI:
      if ((thread.read<pid_t>(thread.argument(0)) & FUTEX_TID_MASK) != thread.id)
        return thread.answer(-EPERM);
      thread.write(thread.argument(0), 0);
      wake(0, jobs_.threads.size());  // they all try again
      return thread.answer(0);
    default:
      jobs_.report_refusal("uses futex operation " + std::to_string(operation) +
                           ", which is not supported");
      return thread.answer(-ENOSYS);
  }
}

void Futexes::wait_on_futex(Thread& thread, clockid_t clock, bool absolute) {
  const bool endless = thread.argument(3) == 0;
  // SA_RESTART must hide a signal from sem_wait(). Callers of FUTEX_WAIT expect early returns.
  const bool restarts = endless && futex_operation(thread) == FUTEX_WAIT_BITSET;
  thread.interrupted = restarts ? restart_sys : -EINTR;
  if (endless) return jobs_.scheduler.suspend(thread, Wait::futex, std::nullopt);
  const timespec timeout = checked(thread.read<timespec>(thread.argument(3)));
  thread.on_wall_clock = absolute && is_wall_clock(clock);
  jobs_.scheduler.suspend(thread, Wait::futex, jobs_.clocks.deadline_of(timeout, clock, absolute));
}

// A lock with priority inheritance holds the real id of its owner, which the C library knows.
void Futexes::lock_futex(Thread& thread) {
  const auto word = thread.read<unsigned>(thread.argument(0));
  const unsigned owner = word & FUTEX_TID_MASK, own_id = static_cast<unsigned>(thread.id);
  if (owner == own_id) return thread.answer(-EDEADLK);
  if (owner == 0) {
    thread.write(thread.argument(0), word | own_id);
    return thread.answer(0);
  }
  if (!waits_for_lock(thread)) return thread.answer(-EAGAIN);
  thread.write(thread.argument(0), word | FUTEX_WAITERS);
  const bool on_wall_clock =
      futex_operation(thread) == FUTEX_LOCK_PI || (thread.argument(1) & FUTEX_CLOCK_REALTIME) != 0;
  wait_on_futex(thread, on_wall_clock ? CLOCK_REALTIME : CLOCK_MONOTONIC, true);
}

// When a thread ends, the kernel changes the futex on which it is joined, and its robust locks.
void Futexes::wake_changed_futexes(const Thread& ended) {
  for (Thread& other : jobs_.threads) {
    if (other.wait != Wait::futex) continue;
    if (other.process_id != ended.process_id && (other.argument(1) & FUTEX_PRIVATE_FLAG) != 0)
      continue;
    try {
      if (waits_for_lock(other) || other.read<int>(other.argument(0)) != other.int_argument(2))
        end_futex_wait(other, 0);
    } catch (const BadAddress&) {
      end_futex_wait(other, -EFAULT);
    }
  }
}

}  // namespace lockstep::sim::supervisor

#endif
