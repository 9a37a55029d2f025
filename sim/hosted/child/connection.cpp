#include "sim/hosted/child/connection.hpp"

#include <fcntl.h>
#include <fmt/format.h>
#include <poll.h>
#include <signal.h>
#include <sys/wait.h>
#include <unistd.h>

#include <algorithm>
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

bool is_start_of_object(std::string_view line) {
  const std::size_t first = line.find_first_not_of(" \t");
  return first != std::string_view::npos && line[first] == '{';
}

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

Connection::Connection(std::vector<std::string> command, std::vector<std::string> variables)
    : owner_(getpid()) {
  std::vector<char*> arguments;
  for (std::string& word : command) arguments.push_back(word.data());
  arguments.push_back(nullptr);
  const std::function<void()> become = [&] {
    setsid();
    for (const int number : {SIGINT, SIGPIPE}) signal(number, SIG_DFL);
    closefrom(STDERR_FILENO + 1);  // a real node's sockets must not outlive the node
    unsetenv("PYTHONOPTIMIZE");    // it would remove the asserts from checks
    for (std::string& variable : variables) putenv(variable.data());
    execvp(arguments[0], arguments.data());
    _exit(no_such_tool);
  };
  process_ = std::make_unique<Child>(become, Streams{input_.reader, output_.writer});
  check(fcntl(input_.writer, F_SETFL, O_NONBLOCK) == 0, "a pipe can be made non-blocking");
  close(std::exchange(output_.writer, -1));
  allowance_.watch(process());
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

bool Connection::may_wait(Duration left) const {
  return left > Duration(0) || allowance_.covers(Duration(0) - left);
}

// Returns false if the time runs out.
bool Connection::wait_for(int file, short event, Duration& left) {
  for (; may_wait(left); left = left - milliseconds(wait_slice_ms)) {
    pollfd wanted{file, event, 0};
    if (poll(&wanted, 1, wait_slice_ms) > 0) return true;
    if (has_ended()) report_end();  // a process that it started may keep the pipe open
    allowance_.measure_state();
  }
  return false;
}

bool Connection::write_line(std::string line, Duration timeout) {
  allowance_.begin_command(line.size());
  if (line_.capacity() > max_line_bytes) std::string().swap(line_);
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
  for (; may_wait(timeout); timeout = timeout - milliseconds(wait_slice_ms)) {
    if (const auto line = mailbox_->take(milliseconds(wait_slice_ms)))
      return line->empty() ? read_pipe(timeout) : line;
    if (has_ended()) report_end();
    allowance_.measure_state();
  }
  return std::nullopt;
}

std::optional<std::string_view> Connection::read_pipe(Duration timeout) {
  line_.clear();
  char buffer[1 << 16];
  std::size_t limit = max_line_bytes;
  while (line_.size() <= limit) {
    if (!wait_for(output_.reader, POLLIN, timeout)) return std::nullopt;
    const ssize_t count = read(output_.reader, buffer, sizeof buffer);
    if (count <= 0) report_end();
    const std::size_t before = line_.size();
    line_.append(buffer, static_cast<std::size_t>(count));
    allowance_.add_answer(static_cast<std::size_t>(count));
    if (before == 0 && is_start_of_object(line_)) limit = std::max(limit, largest_transfer());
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
  const char* const advice = is_start_of_object(line_)
                                 ? ", an eighth of this host's memory; send less in one step"
                                 : " that are not a JSON object; write other output to stderr";
  throw hosted::MachineFailed(hosted::machine_failure,
                              fmt::format("answered with more than {} MiB{}", limit >> 20, advice));
}

}  // namespace lockstep::child
