// Lets a thread read the clock without stopping. Such readings are half of a Go program's calls.
//
// Before a thread runs, the supervisor works out how many readings would lead to no preemption, no
// pause and no end of the step. The vDSO answers that many, and makes a system call for the next
// one. A run is therefore the same as if every reading had been intercepted.
#include "sim/hosted/supervisor/jobs.hpp"
#ifdef __x86_64__

#include <sys/shm.h>
#include <sys/syscall.h>
#include <sys/wait.h>

#include <algorithm>
#include <cerrno>

namespace lockstep::sim::supervisor {
namespace {

constexpr std::int64_t most_readings_in_a_row = 16;
// This far above the kernel's vDSO is the unused gap below the stack, so no other mapping moves.
constexpr Address vdso_distance = 1 << 19;

}  // namespace

// After an exec. Returns the address of our vDSO in the new program, or 0.
Address ClockReadings::map_vdso(Thread& thread, Address kernel_vdso) {
  Vdso::Clock* const shared = jobs_.vdso.clock();
  if (shared == nullptr) return 0;
  const Address address = kernel_vdso + vdso_distance;
  const long result = jobs_.execution.inject_call(
      thread, SYS_shmat, {static_cast<Address>(jobs_.vdso.segment()), address, SHM_EXEC});
  return static_cast<Address>(result) == address ? address : 0;
}

void ClockReadings::grant_readings(const Thread& thread) {
  Vdso::Clock* const shared = jobs_.vdso.clock();
  if (shared == nullptr) return;
  // The preview of preemptions takes time for each reading.
  const std::int64_t in_a_row = jobs_.preemptions.are_off() ? pause_at : most_readings_in_a_row;
  const auto most = std::min<std::int64_t>(
      {thread.retrying ? 0 : in_a_row, (pause_at - 1 - thread.polling) / cost_of_call,
       static_cast<std::int64_t>(most_calls_in_step - jobs_.calls_in_step)});
  Random preview = jobs_.preemptions.random();
  granted_readings_ = jobs_.preemptions.pass_readings(thread, most, preview);
  shared->now.store(jobs_.now.ns(), std::memory_order_relaxed);
  shared->origins[CLOCK_PROCESS_CPUTIME_ID] = thread.group->cpu.ns() - jobs_.now.ns();
  shared->origins[CLOCK_THREAD_CPUTIME_ID] = thread.cpu.ns() - jobs_.now.ns();
  shared->limit = granted_readings_;
}

// Does what handling each reading as a call would have done. Returns whether there were any.
bool ClockReadings::count_readings(Thread& thread) {
  if (granted_readings_ == 0) return false;
  const std::int64_t count =
      granted_readings_ - std::max<std::int64_t>(jobs_.vdso.clock()->limit, 0);
  if (count <= 0) return false;
  jobs_.preemptions.pass_readings(thread, count, jobs_.preemptions.random());
  granted_readings_ -= count;
  const Instant before = jobs_.now;
  for (std::int64_t reading = 0; reading < count; ++reading)
    jobs_.now = jobs_.now + jobs_.clocks.time_of_reading(jobs_.now);
  thread.use_cpu(jobs_.now - before);
  thread.polling += cost_of_call * static_cast<int>(count);
  jobs_.calls_in_step += static_cast<std::size_t>(count);
  return true;
}

}  // namespace lockstep::sim::supervisor

#endif
