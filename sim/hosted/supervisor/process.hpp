// Runs an unmodified program in steps: it receives input and the time, and returns its output.
//
// In virtual time, a supervisor makes the program's output a function of its input and a seed. In
// real time, the program runs freely and the steps only wait for the clock and move the bytes.
// Neither is a security boundary: the program keeps all the rights of the user.
#pragma once

#include <chrono>
#include <cstdint>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "core/base/check.hpp"
#include "core/base/ratio.hpp"
#include "core/base/time.hpp"

namespace lockstep::sim::supervisor {

class Extension;   // extension.hpp
struct Crash;      // inspection.hpp
struct HostFacts;  // host_facts.hpp

struct Command {
  std::vector<std::string> arguments;  // the first one is the program's path
  std::string directory;               // the working directory
  Duration cpu_limit = seconds(5);     // computing this long without waiting is an endless loop
  Ratio preemption = {};  // in virtual time: how often a system call holds its thread back
  // "NAME=VALUE". If this is set, the program inherits no variable, and PATH is searched from here.
  // PATH, HOME, LANG, TZ and a few settings of language runtimes have defaults.
  std::optional<std::vector<std::string>> environment = {};
  // In virtual time: further commands, with the same directory, environment and standard streams.
  // The program has exited when any command fails, or when no process is left.
  std::vector<std::vector<std::string>> companions = {};
  bool patches_go = true;  // see go_streams.cpp
};

// What the program would otherwise get from the host.
struct VirtualHost {
  std::uint64_t seed = 0;  // for random bytes, process ids and the order of threads
  Duration epoch;          // the time since 1970 at instant 0
  // Each of these is optional, and must outlive the process.
  Extension* network = nullptr;
  Extension* disk = nullptr;
  const HostFacts* facts = nullptr;
};

struct Step {
  enum class State : std::uint8_t { running, exited, stuck };
  std::string output, errors;   // what the program wrote to stdout and stderr
  std::optional<Instant> wake;  // when the next step is due if there is no input before
  State state = State::running;
  std::string reason;             // unless running: a predicate, such as "exited with code 3"
  bool may_be_stuck = false;      // the program is busy and has not looked at its input
  bool repeatable = true;         // false if the step depended on the speed of the host
  bool started_thread = false;    // known only in virtual time
  std::uint64_t preemptions = 0;  // at seeded points
  // What the simulation does not cover, as predicates such as "calls mq_open, which is not
  // supported". A process reports each text once.
  std::vector<std::string> unmodelled = {};
  bool is_at_limit = false;  // it is stuck because of a limit of Lockstep, not in an endless loop
  // The processes of a server that have crashed without ending the program, as in "python3, which
  // was killed by signal 11".
  std::vector<std::string> crashes = {};
  std::optional<std::string> guest_ended = {};  // how the command of start_guest() has ended
  std::uint64_t calls = 0;                      // that were intercepted
  // What is missing but rarely missed. It is reported only as the likely cause of a failure.
  // A call that was refused is both here and in `unmodelled`.
  std::set<std::string> gaps = {};
  std::optional<int> exit_code = {};    // if the program has exited by itself
  int exit_signal = 0;                  // if a signal has ended the program
  std::vector<int> crash_signals = {};  // one for each of `crashes`
  bool guest_succeeded = false;         // with `guest_ended`
  // How a server has crashed, if that has ended it. A signal from another process is no such crash.
  std::shared_ptr<const Crash> fatal_crash = {};
  std::vector<std::shared_ptr<const Crash>> crash_details = {};  // for each of `crashes`, or null
};

// The destructor kills the program and every process that the program started.
class Process {
 public:
  virtual ~Process() = default;
  // REQUIRES: all earlier steps left the program running.
  virtual Step step(Instant now, std::string_view input) = 0;
  // Starts a command beside a server, on its machine. Its end does not end the program.
  // REQUIRES: the program is a server, and no earlier guest is running.
  virtual void start_guest(const std::vector<std::string>& /*arguments*/) {
    check(false, "only a server has guests");
  }
};

// Why this host cannot run programs in virtual time, or nothing if it can.
[[nodiscard]] std::optional<std::string> virtual_time_obstacle();
// Whether this host lets a program have the same memory addresses in every run.
[[nodiscard]] bool can_fix_addresses();

// Both throw std::system_error if no process can be started.
[[nodiscard]] std::unique_ptr<Process> start_in_virtual_time(const Command& command,
                                                             const VirtualHost& host);
// A step waits until the real time is `origin` plus the step's instant.
[[nodiscard]] std::unique_ptr<Process> start_in_real_time(
    const Command& command, std::chrono::steady_clock::time_point origin);

}  // namespace lockstep::sim::supervisor
