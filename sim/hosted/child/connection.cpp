#include "sim/hosted/child/connection.hpp"

#include <fcntl.h>
#include <fmt/format.h>
#include <poll.h>
#include <signal.h>
#include <sys/wait.h>
#include <unistd.h>

#include <cerrno>
#include <cstdlib>
#include <system_error>
#include <utility>

#include "core/base/check.hpp"
#include "sim/hosted/machine.hpp"
#include "sim/scenario/document.hpp"

namespace lockstep::child {
namespace {

// Timeouts count slices, so the time during which this process is stopped does not count.
constexpr int wait_slice_ms = 100;

}  // namespace

Connection::Pipe::Pipe() {
  int ends[2];
  if (pipe2(ends, O_CLOEXEC) != 0)
    throw std::system_error(errno, std::generic_category(), "cannot create a pipe");
  reader = ends[0];
  writer = ends[1];
}

Connection::Pipe::~Pipe() {
  close(reader);
  if (writer >= 0) close(writer);
}

Connection::Connection(std::vector<std::string> command) : owner_(getpid()) {
  std::vector<char*> arguments;
  for (std::string& word : command) arguments.push_back(word.data());
  arguments.push_back(nullptr);
  const std::function<void()> become = [&] {
    setsid();
    for (const int number : {SIGINT, SIGPIPE}) signal(number, SIG_DFL);
    closefrom(STDERR_FILENO + 1);  // a real node's sockets must not outlive the node
    unsetenv("PYTHONOPTIMIZE");    // it would remove the asserts from checks
    execvp(arguments[0], arguments.data());
    _exit(no_such_tool);
  };
  process_ = std::make_unique<Child>(become, Streams{input_.reader, output_.writer});
  check(fcntl(input_.writer, F_SETFL, O_NONBLOCK) == 0, "a pipe can be made non-blocking");
  close(std::exchange(output_.writer, -1));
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
  std::string message = ended ? "ended with " + end.text() : "closed its stdout";
  message += " instead of answering";
  if (end.code == no_such_tool) message += "; check that its interpreter is installed";
  throw hosted::MachineFailed(hosted::machine_failure, message);
}

// Returns false if the time runs out.
bool Connection::wait_for(int file, short event, Duration& left) {
  for (; left > Duration(0); left = left - milliseconds(wait_slice_ms)) {
    pollfd wanted{file, event, 0};
    if (poll(&wanted, 1, wait_slice_ms) > 0) return true;
    if (has_ended()) report_end();  // a process that it started may keep the pipe open
  }
  return false;
}

bool Connection::write_line(std::string line, Duration timeout) {
  if (mailbox_ && mailbox_->post(line)) return true;
  line += '\n';
  for (std::string_view rest = line; !rest.empty();) {
    const ssize_t count = write(input_.writer, rest.data(), rest.size());
    if (count < 0 && !wait_for(input_.writer, POLLOUT, timeout)) return false;
    if (count > 0) rest.remove_prefix(static_cast<std::size_t>(count));
  }
  return true;
}

std::optional<std::string_view> Connection::read_line(Duration timeout) {
  if (!mailbox_) return read_pipe(timeout);
  for (; timeout > Duration(0); timeout = timeout - milliseconds(wait_slice_ms)) {
    if (const auto line = mailbox_->take(milliseconds(wait_slice_ms)))
      return line->empty() ? read_pipe(timeout) : line;
    if (has_ended()) report_end();
  }
  return std::nullopt;
}

std::optional<std::string_view> Connection::read_pipe(Duration timeout) {
  line_.clear();
  char buffer[1 << 16];
  while (line_.size() <= max_line_bytes) {
    if (!wait_for(output_.reader, POLLIN, timeout)) return std::nullopt;
    const ssize_t count = read(output_.reader, buffer, sizeof buffer);
    if (count <= 0) report_end();
    const std::size_t before = line_.size();
    line_.append(buffer, static_cast<std::size_t>(count));
    const std::size_t end = line_.find('\n', before);
    if (end == std::string::npos) {
      timeout = timeout - milliseconds(1);  // a trickle of bytes must time out too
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
