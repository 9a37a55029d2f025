#include "sim/hosted/supervisor/jobs.hpp"
#ifdef __x86_64__

#include <sys/ptrace.h>
#include <sys/syscall.h>
#include <sys/wait.h>

#include <algorithm>
#include <csignal>

#include "core/text/to_text.hpp"

namespace lockstep::sim::supervisor {
namespace {

constexpr std::size_t longest_cycle = 1024, rounds_of_proof = 4, least_states = 64;
constexpr int status_of_interruption = PTRACE_EVENT_STOP << 16 | W_STOPCODE(SIGTRAP);

// The length of the shortest cycle that explains all states, or 0.
std::size_t period_of(const std::vector<std::uint64_t>& states) {
  for (std::size_t period = 1; period * rounds_of_proof <= states.size(); ++period) {
    if (std::equal(states.begin() + static_cast<std::ptrdiff_t>(period), states.end(),
                   states.begin()))
      return period;
  }
  return 0;
}

// How far the cycle must be turned to get its smallest rotation.
std::ptrdiff_t canonical_turn(std::vector<std::uint64_t> cycle) {
  std::vector<std::uint64_t> smallest = cycle;
  std::ptrdiff_t best = 0;
  for (std::ptrdiff_t turn = 1; turn < std::ssize(cycle); ++turn) {
    std::rotate(cycle.begin(), cycle.begin() + 1, cycle.end());
    if (cycle >= smallest) continue;
    smallest = cycle;
    best = turn;
  }
  return best;
}

}  // namespace

int SpinLoops::run(Thread& thread, int signal) {
  if (auto known = spins_.extract(thread.id); known && signal == 0) {
    if (const auto status = follow(thread, known.mapped().cycle, known.mapped())) return *status;
  }
  const bool may_spin = jobs_.is_server && jobs_.threads.size() > 1 && !thread.preempted;
  for (Duration patience = milliseconds(30);; patience = patience * 5) {
    const bool looks = may_spin && patience < std::min(seconds(1), jobs_.command.cpu_limit);
    jobs_.readings.grant_readings(thread);
    thread.resume(std::exchange(signal, 0));
    const std::uint64_t interruptions = jobs_.execution.interruptions();
    const int status =
        jobs_.execution.await_stop(thread, looks ? std::optional(patience) : std::nullopt);
    if (interruptions == jobs_.execution.interruptions() || status != status_of_interruption)
      return status;
    if (const auto found = search(thread)) return *found;
  }
}

std::optional<int> SpinLoops::advance(Thread& thread) {
  jobs_.readings.grant_readings(thread);
  std::optional<bool> blocks_trap = (thread.blocked_signals() & signal_bit(SIGTRAP)) != 0;
  thread.resume_for_one_instruction();
  const int status = jobs_.execution.await_stop(thread);
  if (status != W_STOPCODE(SIGTRAP)) return status;
  const int cause = thread.signal().si_code;
  if (cause != TRAP_TRACE && cause != TRAP_BRKPT) return status;
  // A step over a system call has this cause, and the call may have changed the mask.
  if (cause == TRAP_BRKPT) {
    const long call = thread.registers().call();
    if (call == SYS_rt_sigprocmask || call < 0) blocks_trap.reset();  // rt_sigreturn() leaves -1
  }
  jobs_.trap_signals.repair(thread, SIGTRAP, blocks_trap);
  return std::nullopt;
}

std::optional<int> SpinLoops::search(Thread& thread) {
  States states;
  for (std::size_t wanted = least_states; wanted <= longest_cycle * rounds_of_proof; wanted *= 2) {
    while (states.size() < wanted) {
      if (const auto status = advance(thread)) return status;
      states.push_back(thread.hash_of_registers());
    }
    if (const auto period = static_cast<std::ptrdiff_t>(period_of(states)); period > 0) {
      States cycle(states.end() - period, states.end());
      const auto turn = cycle.begin() + canonical_turn(cycle);
      const States rest(cycle.begin(), turn);
      std::rotate(cycle.begin(), turn, cycle.end());
      return follow(thread, rest, {std::move(cycle), jobs_.now});
    }
    if (wanted >= longest_cycle && std::ranges::count(states, states.front()) == 1) break;
  }
  return std::nullopt;
}

// Pauses the thread in the cycle, if it goes through the expected states.
std::optional<int> SpinLoops::follow(Thread& thread, const States& expected, Spin spin) {
  for (const std::uint64_t state : expected) {
    if (const auto status = advance(thread)) return status;
    if (thread.hash_of_registers() != state) return std::nullopt;
  }
  if (jobs_.timers.counts_computing_of(jobs_.ids.virtual_id(thread.process_id)))
    jobs_.report("polls memory beside a timer of processor time, which never expires");
  watch_length(thread, spin.since);
  spins_[thread.id] = std::move(spin);
  thread.polling = pause_at;
  return status_of_interruption;
}

// Some servers have a thread that polls for all their life, so only a lone thread counts as stuck.
void SpinLoops::watch_length(const Thread& thread, Instant since) {
  const Duration limit = jobs_.command.cpu_limit;
  if (jobs_.now - since <= limit || jobs_.preemptions.has_siblings(thread)) return;
  throw Stuck{"computed for " + to_text(limit) + " without waiting" + jobs_.execution.advice(true),
              false};
}

}  // namespace lockstep::sim::supervisor

#endif
