#include "sim/real/piped_process.hpp"

#include <fcntl.h>
#include <poll.h>
#include <sys/socket.h>
#include <unistd.h>

#include <cerrno>
#include <cstring>
#include <fstream>

#include "core/text/one_line.hpp"
#include "sim/real/control.hpp"
#include "sim/real/run.hpp"

namespace lockstep::real {

// A socket pair rather than two pipes, because writing to it need not raise SIGPIPE.
PipedProcess::PipedProcess(std::vector<std::string> command, std::filesystem::path log,
                           Duration timeout)
    : log_(std::move(log)), timeout_(timeout) {
  int ends[2] = {-1, -1};
  const int errors = open(log_.c_str(), O_WRONLY | O_CREAT | O_APPEND | O_CLOEXEC, 0644);
  try {
    if (errors < 0 || socketpair(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0, ends) != 0)
      throw std::runtime_error(std::strerror(errno));
    child_.emplace(std::move(command), Streams{ends[1], ends[1], errors});
  } catch (const std::runtime_error& error) {
    for (const int opened : {errors, ends[0], ends[1]}) close(opened);
    throw RunFailed("cannot start the process for " + log_.string() + ": " + error.what());
  }
  close(errors);
  close(ends[1]);
  descriptor_ = ends[0];
}

PipedProcess::~PipedProcess() {
  constexpr int timeout_ms = 2000;
  shutdown(descriptor_, SHUT_WR);
  pollfd closed{descriptor_, POLLRDHUP, 0};
  poll(&closed, 1, timed_out_ ? 0 : timeout_ms);
  child_->kill();
  close(descriptor_);
}

void PipedProcess::give_up() {
  timed_out_ = true;
  open_ = false;
  child_->kill();
}

bool PipedProcess::await(short event) {
  const Instant deadline = host_clock() + timeout_;
  pollfd ready{descriptor_, event, 0};
  for (Duration left = timeout_; left > Duration(); left = deadline - host_clock()) {
    if (poll(&ready, 1, static_cast<int>(left.milliseconds()) + 1) > 0) return true;
  }
  give_up();
  return false;
}

void PipedProcess::write(std::string_view bytes) {
  while (open_ && !bytes.empty()) {
    const ssize_t count =
        send(descriptor_, bytes.data(), bytes.size(), MSG_NOSIGNAL | MSG_DONTWAIT);
    if (count < 0 && (errno != EAGAIN || !await(POLLOUT))) return;
    if (count > 0) bytes.remove_prefix(static_cast<std::size_t>(count));
  }
}

bool PipedProcess::read() {
  open_ = open_ && await(POLLIN) && read_some(descriptor_, received);
  return open_;
}

End PipedProcess::wait() {
  const Instant deadline = host_clock() + timeout_;
  while (!child_->ended()) {
    if (host_clock() >= deadline) give_up();
    poll(nullptr, 0, 1);
  }
  return child_->wait();
}

std::string last_words_in(const std::filesystem::path& log) {
  std::ifstream file(log);
  std::string last;
  for (std::string line; std::getline(file, line);) {
    if (line.ends_with('\r')) line.pop_back();
    if (!line.empty()) last = ": " + text::one_line(text::beginning_of(line, 500));
  }
  return last;
}

}  // namespace lockstep::real
