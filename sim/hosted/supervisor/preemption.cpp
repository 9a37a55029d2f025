// Holds threads back at seeded system calls, so that other threads and later input overtake them.
//
// A preemption lasts for some virtual time. Merely switching threads would find little: computing
// takes no time, so one request would still be finished before the next one arrives.
#include "sim/hosted/supervisor/jobs.hpp"
#ifdef __x86_64__

#include <sys/syscall.h>

#include <algorithm>

namespace lockstep::sim::supervisor {
namespace {

constexpr Duration shortest_preemption = microseconds(125);
constexpr std::uint64_t preemption_lengths = 6;  // each twice as long as the one before
// A preempted thread may hold a lock, so preemptions take at most one part in this many of the
// time.
constexpr std::int64_t preemption_spacing = 10;

bool is_preemption_point(long call, Random& random) {
  switch (call) {
    case SYS_read:
    case SYS_write:
    case SYS_writev:
    case SYS_sendto:
    case SYS_sendmsg:
    case SYS_getrandom:
    case SYS_sched_yield: return true;
    // Most of these calls come from the language's runtime, not from the program's own code.
    case SYS_futex: return random.chance({1, 4});
    case SYS_clock_gettime:
    case SYS_gettimeofday:
    case SYS_time: return random.chance({1, 16});
    default: return false;
  }
}

bool draw_preemption(long call, Ratio probability, Random& random) {
  return is_preemption_point(call, random) && random.chance(probability);
}

}  // namespace

Preemptions::Preemptions(Jobs& jobs)
    : jobs_(jobs),
      preemption_(jobs.command.preemption),
      preemption_random_(mix_seed(jobs.seed, 3)) {}

bool Preemptions::has_siblings(const Thread& thread) const {
  return std::any_of(jobs_.threads.begin(), jobs_.threads.end(), [&](const Thread& other) {
    return other.process_id == thread.process_id && &other != &thread;
  });
}

Preemptions::Preemption Preemptions::choose_preemption(const Thread& thread) {
  const long call = thread.call.call();
  if (thread.retrying || jobs_.now < next_preemption_ || !has_siblings(thread) ||
      !draw_preemption(call, preemption_, preemption_random_))
    return Preemption::none;
  // The kernel may execute a read only when the thread resumes, and by then the read could block.
  return call == SYS_read || preemption_random_.chance({1, 2}) ? Preemption::before_call
                                                               : Preemption::after_call;
}

// Draws as choose_preemption() would for up to `most` readings of the clock in a row. Returns the
// number of readings before the first one that is preempted.
std::int64_t Preemptions::pass_readings(const Thread& thread, std::int64_t most,
                                        Random& random) const {
  if (preemption_.never() || !has_siblings(thread)) return std::max<std::int64_t>(most, 0);
  std::int64_t count = 0;
  for (Instant at = jobs_.now; count < most; ++count, at = at + jobs_.clocks.time_of_reading(at)) {
    if (at >= next_preemption_ && draw_preemption(SYS_clock_gettime, preemption_, random)) break;
  }
  return count;
}

void Preemptions::preempt(Thread& thread) {
  const Duration length = shortest_preemption * (1 << preemption_random_.below(preemption_lengths));
  next_preemption_ = jobs_.now + length * preemption_spacing;
  ++jobs_.step.preemptions;
  jobs_.scheduler.suspend(thread, Wait::preempted, jobs_.now + length);
}

}  // namespace lockstep::sim::supervisor

#endif
