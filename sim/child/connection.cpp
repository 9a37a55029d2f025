#include "sim/child/connection.hpp"

#include <fmt/format.h>
#include <signal.h>
#include <sys/socket.h>
#include <sys/wait.h>
#include <unistd.h>

#include <cerrno>
#include <cstring>
#include <system_error>
#include <utility>

#include "core/base/check.hpp"
#include "sim/hosted/machine.hpp"
#include "sim/scenario/document.hpp"

namespace lockstep::child {
namespace {

// Timeouts count slices, so the time during which this process is stopped does not count.
constexpr Duration wait_slice = milliseconds(100);

}  // namespace

Connection::Socket::Socket() {
  int ends[2];
  if (socketpair(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0, ends) != 0)
    throw std::system_error(errno, std::generic_category(), "cannot create a socket");
  ours = ends[0];
  theirs = ends[1];
  const timeval slice{0, wait_slice.ns() / 1000};
  for (const int option : {SO_RCVTIMEO, SO_SNDTIMEO})
    check(setsockopt(ours, SOL_SOCKET, option, &slice, sizeof slice) == 0, "sockets time out");
}

Connection::Socket::~Socket() {
  close(ours);
  if (theirs >= 0) close(theirs);
}

Connection::Connection(std::vector<std::string> command) : owner_(getpid()) {
  std::vector<char*> arguments;
  for (std::string& word : command) arguments.push_back(word.data());
  arguments.push_back(nullptr);
  const std::function<void()> become = [&] {
    setsid();
    for (const int number : {SIGINT, SIGPIPE}) signal(number, SIG_DFL);
    closefrom(STDERR_FILENO + 1);  // a real node's sockets must not outlive the node
    execvp(arguments[0], arguments.data());
    _exit(no_such_tool);
  };
  process_ = std::make_unique<Child>(become, Streams{input_.theirs, output_.theirs});
  close(std::exchange(input_.theirs, -1));
  close(std::exchange(output_.theirs, -1));
}

Connection::~Connection() {
  if (is_ours()) {
    kill_group();
  } else {
    (void)process_.release();  // its destructor would kill our parent's child
  }
}

bool Connection::is_ours() const { return owner_ == getpid(); }

// Leaves the process a zombie, so that its ID still names its group.
bool Connection::has_ended() const {
  siginfo_t info{};
  return waitid(P_PID, static_cast<id_t>(process()), &info, WEXITED | WNOHANG | WNOWAIT) != 0 ||
         info.si_pid != 0;
}

End Connection::kill_group() {
  if (!std::exchange(killed_, true)) kill(-process(), SIGKILL);
  return process_->kill();
}

void Connection::report_end() {
  // A process closes its files shortly before it ends.
  for (int waited = 0; waited < 2000 && !has_ended(); ++waited) usleep(1000);
  const bool ended = has_ended();
  const End end = kill_group();
  std::string message = ended ? "ended with " + end.text() : "closed its stdin or stdout";
  message += " instead of answering";
  if (end.code == no_such_tool) message += "; check that its interpreter is installed";
  throw hosted::MachineFailed(hosted::machine_failure, message);
}

// After a system call has failed.
bool Connection::may_wait(Duration& left) {
  if (errno == EINTR) return true;
  if (errno != EAGAIN || has_ended()) report_end();
  left = left - wait_slice;
  return left > Duration(0);
}

bool Connection::write_line(std::string line, Duration timeout) {
  line += '\n';
  for (std::string_view rest = line; !rest.empty();) {
    const ssize_t count = send(input_.ours, rest.data(), rest.size(), MSG_NOSIGNAL);
    if (count < 0 && !may_wait(timeout)) return false;
    if (count > 0) rest.remove_prefix(static_cast<std::size_t>(count));
  }
  return true;
}

std::optional<std::string_view> Connection::read_line(Duration timeout) {
  line_.clear();
  char buffer[1 << 16];
  while (line_.size() <= max_line_bytes) {
    const ssize_t count = recv(output_.ours, buffer, sizeof buffer, 0);
    if (count == 0) report_end();
    if (count < 0) {
      if (!may_wait(timeout)) return std::nullopt;
      continue;
    }
    const std::size_t before = line_.size();
    line_.append(buffer, static_cast<std::size_t>(count));
    const std::size_t end = line_.find('\n', before);
    if (end == std::string::npos) {
      timeout = timeout - milliseconds(1);  // a trickle of bytes must time out too
      if (timeout <= Duration(0)) return std::nullopt;
      continue;
    }
    const std::string_view first = std::string_view(line_).substr(0, end);
    if (end + 1 == line_.size()) return first;
    throw hosted::MachineFailed(hosted::machine_failure,
                                "answered with several lines, the first being " +
                                    sim::in_quotes(first) + "; write other output to stderr");
  }
  throw hosted::MachineFailed(
      hosted::machine_failure,
      fmt::format("answered with more than {} MiB; send less in one step", max_line_bytes >> 20));
}

}  // namespace lockstep::child
