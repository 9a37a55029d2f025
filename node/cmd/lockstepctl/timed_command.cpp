#include "node/cmd/lockstepctl/timed_command.hpp"

#include <fmt/format.h>
#include <poll.h>
#include <sys/prctl.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/wait.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <cstdlib>
#include <cstring>
#include <system_error>

namespace lockstep::ctl {
namespace {

constexpr int cannot_run = 126, not_found = 127, by_signal = 128;  // as shells have them
constexpr std::array passed_on{SIGHUP, SIGINT, SIGQUIT, SIGTERM, SIGUSR1, SIGUSR2, SIGWINCH};
constexpr std::array stopping{SIGTSTP, SIGTTIN, SIGTTOU};

// A child in a process group of its own that does `work` with its end of a line; `line` is ours.
template <class Work>
pid_t fork_with_line(int& line, Work work) {
  std::array<int, 2> ends{};
  const bool paired = socketpair(AF_UNIX, SOCK_SEQPACKET | SOCK_CLOEXEC, 0, ends.data()) == 0;
  const pid_t child = paired ? fork() : -1;
  if (child < 0) throw std::system_error(errno, std::generic_category(), "cannot start a process");
  setpgid(child, child);  // on both sides, so that it holds whoever runs first
  if (child == 0) {
    close(ends[0]);
    _exit(work(ends[1]));
  }
  close(ends[1]);
  line = ends[0];
  return child;
}

int run_when_told(int line, std::vector<std::string>& words) {
  std::array<char, 1024> variable{};
  if (recv(line, variable.data(), variable.size() - 1, 0) <= 0) return 0;  // it is not wanted
  putenv(variable.data());
  // Suspended, it would keep its lock, and a shell that waits for us its prompt.
  std::signal(SIGTSTP, SIG_IGN);
  std::vector<char*> arguments;
  for (std::string& word : words) arguments.push_back(word.data());
  arguments.push_back(nullptr);
  execvp(arguments.front(), arguments.data());
  const int why = errno;
  fmt::print(stderr, "lockstepctl: cannot run {}: {}; check its path and its permissions\n",
             words.front(), std::strerror(why));
  return why == ENOENT ? not_found : cannot_run;
}

int guard_group(int line, pid_t group) {
  using Clock = TimedCommand::Clock;
  sigset_t all;
  sigfillset(&all);
  sigprocmask(SIG_SETMASK, &all, nullptr);
  for (auto until = Clock::time_point::max();;) {
    const auto left = std::chrono::ceil<std::chrono::milliseconds>(until - Clock::now()).count();
    pollfd told{line, POLLIN, 0};
    const bool speaks = poll(&told, 1, static_cast<int>(std::clamp<long>(left, 0, 60'000))) > 0;
    if (speaks ? recv(line, &until, sizeof until, 0) != sizeof until : Clock::now() >= until) break;
  }
  kill(-group, SIGKILL);
  return 0;
}

// In a pipeline it stays with the others of the job, a pager say.
bool may_lend_terminal() {
  struct stat out {};
  const bool piped = fstat(STDOUT_FILENO, &out) == 0 && S_ISFIFO(out.st_mode);
  return !piped && tcgetpgrp(STDIN_FILENO) == getpgrp();
}

}  // namespace

TimedCommand::TimedCommand(std::vector<std::string> words) {
  std::signal(SIGCHLD, SIG_DFL);  // ignored, it would take the exit code with it
  // What the command leaves behind becomes ours to wait for.
  prctl(PR_SET_CHILD_SUBREAPER, 1);
  command_ = fork_with_line(to_command_, [&](int line) { return run_when_told(line, words); });
  guard_ = fork_with_line(to_guard_, [&](int line) {
    close(to_command_);
    return guard_group(line, command_);
  });
}

TimedCommand::~TimedCommand() {
  signal(SIGKILL);
  if (guard_ != 0) {
    kill(guard_, SIGKILL);
    waitpid(guard_, nullptr, 0);
  }
  if (!exit_code_) waitpid(command_, nullptr, 0);
  if (lent_terminal_) tcsetpgrp(STDIN_FILENO, getpgrp());
  close(to_command_);
  close(to_guard_);
}

void TimedCommand::start(const std::string& variable, Clock::time_point until) {
  sigemptyset(&awaited_);
  sigaddset(&awaited_, SIGCHLD);
  for (const int number : passed_on) sigaddset(&awaited_, number);
  sigset_t blocked = awaited_;
  for (const int number : stopping) sigaddset(&blocked, number);
  pthread_sigmask(SIG_BLOCK, &blocked, nullptr);
  allow(until);
  lent_terminal_ = may_lend_terminal() && tcsetpgrp(STDIN_FILENO, command_) == 0;
  // This fails where it was killed while it waited, and reap() tells that.
  send(to_command_, variable.data(), variable.size(), MSG_NOSIGNAL);
}

void TimedCommand::allow(Clock::time_point until) {
  if (until != allowed_) send(to_guard_, &until, sizeof until, MSG_NOSIGNAL | MSG_DONTWAIT);
  allowed_ = until;
}

void TimedCommand::wait(std::chrono::milliseconds at_most) {
  const timespec time{at_most.count() / 1000, at_most.count() % 1000 * 1'000'000};
  const int number = sigtimedwait(&awaited_, nullptr, &time);
  if (number > 0 && number != SIGCHLD) signal(number);
  if (Clock::now() >= allowed_) signal(SIGKILL);  // the guard may have been killed itself
  reap();
}

void TimedCommand::signal(int number) const {
  if (!gone_) kill(-command_, number);  // afterwards the id may be another's
}

void TimedCommand::reap() {
  int status = 0;
  for (pid_t ended = 0; (ended = waitpid(-1, &status, WNOHANG)) > 0;) {
    if (ended == guard_) guard_ = 0;
    if (ended == command_)
      exit_code_ = WIFEXITED(status) ? WEXITSTATUS(status) : by_signal + WTERMSIG(status);
  }
  gone_ = gone_ || (exit_code_ && kill(-command_, 0) != 0);
}

}  // namespace lockstep::ctl
