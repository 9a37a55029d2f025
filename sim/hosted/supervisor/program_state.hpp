// The state of a supervised program that all jobs of the supervisor share.
#pragma once
#ifdef __x86_64__

#include <cstdint>
#include <initializer_list>
#include <list>
#include <map>
#include <memory>
#include <set>
#include <string>
#include <utility>

#include "sim/hosted/supervisor/supervisor.hpp"

namespace lockstep::sim::supervisor {

using Wait = Thread::Wait;
using Handler = Supervisor::Handler;

struct ThreadDied {};
struct Stuck {
  std::string reason;
  bool is_at_limit = true;  // of Lockstep; otherwise the program seems to be in an endless loop
};

// How much a call counts towards a pause.
inline constexpr int cost_of_call = 1, cost_of_write = 10, cost_of_poll = 250, pause_at = 1000;
// The invented machine.
inline constexpr const char* kernel_release = "6.1.0";
inline constexpr unsigned long machine_memory = 8UL << 30, free_memory = 6UL << 30;
// A longer step is split, so that the caller can examine the output so far.
inline constexpr std::size_t most_calls_in_step = 20'000, most_bytes_in_step = 1 << 20;
// Two readings of a clock differ, even as floating-point seconds since 1970.
inline constexpr Duration reading_time = nanoseconds(500);

inline constexpr std::int64_t century_s = 100LL * 365 * 86'400;

struct CallTable {
  std::map<long, Handler> handlers;
  void add(std::initializer_list<long> numbers, Handler handler) {
    for (const long number : numbers) handlers.emplace(number, handler);
  }
};
// These calls count towards a pause only in a server.
[[nodiscard]] const std::map<long, Handler>& rare_handlers();
[[nodiscard]] const std::map<long, Handler>& server_handlers();

struct ProgramState {
  ProgramState(Command given, const VirtualHost& machine)
      : command(std::move(given)),
        seed(machine.seed),
        epoch(machine.epoch),
        network(machine.network),
        disk(machine.disk),
        facts(machine.facts) {}

  void report(std::string unmodelled) {
    if (reported.insert(unmodelled).second) step.unmodelled.push_back(std::move(unmodelled));
  }
  // For what the program cannot do here, and may therefore fail.
  void report_refusal(const std::string& unmodelled) {
    step.gaps.insert(unmodelled);
    report(unmodelled);
  }

  const Command command;
  const std::uint64_t seed;
  const Duration epoch;
  Extension* const network;
  Extension* const disk;
  const HostFacts* const facts;
  const bool is_server = facts != nullptr || network != nullptr || disk != nullptr;

  std::shared_ptr<Host> host = Host::shared();
  StandardStreams streams;
  Vdso vdso;
  std::list<Thread> threads;  // in the order of their creation

  Instant now;                // may be a little ahead of the step's instant
  std::uint64_t changes = 0;  // counts everything that may unblock a call in the kernel
  bool signals_pending = false;
  bool polled = false;  // in this step, a thread looked for input and found none
  Step step;
  std::size_t calls_in_step = 0;
  std::set<std::string> reported;
};

}  // namespace lockstep::sim::supervisor

#endif
