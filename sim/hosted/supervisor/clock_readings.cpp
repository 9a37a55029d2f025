// Lets a thread read the clock without stopping. Such readings are half of a Go program's calls.
//
// Before a thread runs, the supervisor works out how many readings would lead to no preemption, no
// pause and no end of the step. The vDSO answers that many, and makes a system call for the next
// one. A run is therefore the same as if every reading had been intercepted.
#include "sim/hosted/supervisor/supervisor.hpp"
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
Address Supervisor::map_vdso(Thread& thread, Address kernel_vdso) {
  Vdso::Clock* const shared = vdso_.clock();
  if (shared == nullptr) return 0;
  const Address address = kernel_vdso + vdso_distance;
  const long result =
      inject_call(thread, SYS_shmat, {static_cast<Address>(vdso_.segment()), address, SHM_EXEC});
  return static_cast<Address>(result) == address ? address : 0;
}

// REQUIRES: the thread is not in a system call, and the filter does not intercept this call.
long Supervisor::inject_call(Thread& thread, long number,
                             std::initializer_list<Address> arguments) {
  constexpr std::uint64_t syscall_instruction = 0x050f, all_signals = ~std::uint64_t{0};
  const Registers original = thread.registers();
  const std::optional<std::uint64_t> code = thread.exchange_code(original.rip, syscall_instruction);
  if (!code) return -EFAULT;
  const std::uint64_t blocked = thread.exchange_blocked_signals(all_signals);
  Registers call = original.returning(number);
  for (int index = 0; const Address argument : arguments) call.argument(index++) = argument;
  thread.set(call);
  for (int stops = 0; stops < 2; ++stops) {  // at the entry and the exit of the call
    do thread.resume_until_call();
    while (WSTOPSIG(await_stop(thread)) == SIGSTOP);
  }
  const long result = thread.registers().result();
  thread.exchange_code(original.rip, *code);
  thread.exchange_blocked_signals(blocked);
  thread.set(original);
  return result;
}

void Supervisor::grant_readings(const Thread& thread) {
  Vdso::Clock* const shared = vdso_.clock();
  if (shared == nullptr) return;
  // The preview of preemptions takes time for each reading.
  const std::int64_t in_a_row = preemption_.never() ? pause_at : most_readings_in_a_row;
  const auto most = std::min<std::int64_t>(
      {thread.retrying ? 0 : in_a_row, (pause_at - 1 - thread.polling) / cost_of_call,
       static_cast<std::int64_t>(most_calls_in_step - calls_in_step_)});
  Random preview = preemption_random_;
  granted_readings_ = pass_readings(thread, most, preview);
  shared->now.store(clock_.ns(), std::memory_order_relaxed);
  shared->origins[CLOCK_PROCESS_CPUTIME_ID] = thread.group->cpu.ns() - clock_.ns();
  shared->origins[CLOCK_THREAD_CPUTIME_ID] = thread.cpu.ns() - clock_.ns();
  shared->limit = (clock_ + reading_time * granted_readings_).ns();
}

// Does what handling each reading as a call would have done. Returns whether there were any.
bool Supervisor::count_readings(Thread& thread) {
  if (granted_readings_ == 0) return false;
  const Instant seen(vdso_.clock()->now.load(std::memory_order_relaxed));
  if (seen <= clock_) return false;
  const std::int64_t count = std::min((seen - clock_).ns() / reading_time.ns(), granted_readings_);
  pass_readings(thread, count, preemption_random_);
  granted_readings_ -= count;
  clock_ = clock_ + reading_time * count;
  thread.use_cpu(reading_time * count);
  thread.polling += cost_of_call * static_cast<int>(count);
  calls_in_step_ += static_cast<std::size_t>(count);
  return count > 0;
}

}  // namespace lockstep::sim::supervisor

#endif
