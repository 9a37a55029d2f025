// TimedCommand: another program that may run only until a time, which can be put off.
//
// It has a process group of its own, and all that is said here holds for the whole group. A second
// process, its guard, kills it when the time has come, or when this one ends: so also where this
// one is stopped, or killed.
#pragma once

#include <sys/types.h>

#include <chrono>
#include <csignal>
#include <optional>
#include <string>
#include <vector>

namespace lockstep::ctl {

class TimedCommand {
 public:
  using Clock = std::chrono::steady_clock;

  // Forks, and lets the command wait for start(): it inherits nothing that is opened later.
  // REQUIRES: words not empty; no other thread runs. Throws std::system_error.
  explicit TimedCommand(std::vector<std::string> words);
  ~TimedCommand();  // kills what is left
  TimedCommand(const TimedCommand&) = delete;
  TimedCommand& operator=(const TimedCommand&) = delete;

  // `variable`: "NAME=VALUE". From here on signals to this process wait to be passed on, and a
  // terminal is the command's.
  void start(const std::string& variable, Clock::time_point until);
  void allow(Clock::time_point until);
  // Passes signals on; returns after one, when a process has ended, or after that time.
  void wait(std::chrono::milliseconds at_most);
  void signal(int number) const;

  // Of the command itself, as a shell tells it: 127 where there is none, 128 + N after signal N.
  [[nodiscard]] std::optional<int> exit_code() const { return exit_code_; }
  // It has ended, and so has all that it left behind.
  [[nodiscard]] bool is_gone() const { return gone_; }

 private:
  void reap();

  pid_t command_ = 0, guard_ = 0;  // guard_ 0: it has ended
  int to_command_ = -1, to_guard_ = -1;
  Clock::time_point allowed_;
  sigset_t awaited_{};
  std::optional<int> exit_code_;
  bool gone_ = false;
  bool lent_terminal_ = false;
};

}  // namespace lockstep::ctl
