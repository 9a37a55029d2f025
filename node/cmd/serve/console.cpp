#include "node/cmd/serve/console.hpp"

#include <fcntl.h>
#include <fmt/format.h>
#include <sys/stat.h>

#include <chrono>
#include <condition_variable>
#include <csignal>
#include <cstdio>
#include <deque>
#include <mutex>

namespace lockstep::serve {
namespace {

// A reader has stalled if it takes nothing for this long.
constexpr std::chrono::seconds reader_timeout(1);
constexpr std::size_t output_write_bytes = 4096;  // a pipe does not mix these with another writer's
constexpr std::size_t output_behind_bytes = 1 << 20;
constexpr std::size_t most_output_if_stalled = 16 << 20, most_output_if_read = 256 << 20;

// A new descriptor must not take the place of a standard stream that is closed.
void open_standard_streams() {
  for (int file = STDIN_FILENO; file <= STDERR_FILENO; ++file) {
    if (fcntl(file, F_GETFD) < 0 && open("/dev/null", O_RDWR) != file)
      throw std::system_error(errno, std::generic_category(), "cannot open /dev/null");
  }
}

// Gives the other threads time to pass on the message of a failed assertion. The abort continues
// when the handler returns.
void delay_abort(int) {
  poll(nullptr, 0, 500);
  std::signal(SIGABRT, SIG_DFL);
  std::raise(SIGABRT);
}

}  // namespace

struct OutputQueue::State {
  using Clock = std::chrono::steady_clock;

  void run();
  // Returns the number of bytes that are done with. An error means that there is no reader.
  [[nodiscard]] std::size_t write_some(std::string_view text) const;
  [[nodiscard]] bool has_stalled() const {
    return bytes > 0 && Clock::now() - progress > reader_timeout;
  }

  int file = -1;
  std::mutex mutex;  // of what follows
  std::condition_variable changed;
  std::deque<std::string> texts;
  std::size_t bytes = 0;       // not yet written
  Clock::time_point progress;  // the latest write, or the end of the latest time without bytes
  bool is_closed = false;
};

void OutputQueue::State::run() {
  std::unique_lock lock(mutex);
  for (;;) {
    changed.wait(lock, [this] { return is_closed || !texts.empty(); });
    if (is_closed) break;
    const std::string text = std::move(texts.front());
    texts.pop_front();
    for (std::string_view rest = text; !rest.empty();) {
      lock.unlock();
      const std::size_t count = write_some(rest);
      lock.lock();
      rest.remove_prefix(count);
      bytes -= count;
      if (count > 0) progress = Clock::now();
    }
    changed.notify_all();
  }
  close(file);
}

std::size_t OutputQueue::State::write_some(std::string_view text) const {
  std::string_view part = text.substr(0, output_write_bytes);
  if (const std::size_t end = part.rfind('\n'); end != std::string_view::npos)
    part = part.substr(0, end + 1);
  const ssize_t count = write(file, part.data(), part.size());
  if (count >= 0) return static_cast<std::size_t>(count);
  if (errno != EAGAIN) return errno == EINTR ? 0 : text.size();
  pollfd writable{file, POLLOUT, 0};  // another process has made the file non-blocking
  poll(&writable, 1, -1);
  return 0;
}

OutputQueue::OutputQueue(int file) : state_(std::make_shared<State>()) {
  state_->file = fcntl(file, F_DUPFD_CLOEXEC, STDERR_FILENO + 1);
  if (state_->file < 0)
    throw std::system_error(errno, std::generic_category(), "cannot duplicate a standard stream");
  const net::SignalsBlocked blocked;  // a closed pipe is then an error, and raises no SIGPIPE
  std::thread([state = state_] { state->run(); }).detach();
}

OutputQueue::~OutputQueue() {
  std::unique_lock lock(state_->mutex);
  while (state_->bytes > 0 && !state_->has_stalled())
    state_->changed.wait_for(lock, std::chrono::milliseconds(50));
  state_->is_closed = true;
  state_->changed.notify_all();
}

bool OutputQueue::push(std::string text) {
  State& state = *state_;
  const std::lock_guard lock(state.mutex);
  if (state.bytes > (state.has_stalled() ? most_output_if_stalled : most_output_if_read))
    return false;
  if (state.bytes == 0) state.progress = State::Clock::now();
  state.bytes += text.size();
  if (!state.texts.empty() && state.texts.back().size() + text.size() <= output_write_bytes) {
    state.texts.back() += text;
  } else {
    state.texts.push_back(std::move(text));
  }
  state.changed.notify_all();
  return true;
}

bool OutputQueue::is_behind() const {
  const std::lock_guard lock(state_->mutex);
  return state_->bytes > output_behind_bytes && !state_->has_stalled();
}

int OutputQueue::file() const { return state_->file; }

Console& Console::take_over() {
  open_standard_streams();
  static Console console;
  return console;
}

Console::Console() : output_(STDOUT_FILENO) {
  struct stat status {};
  if (fstat(STDERR_FILENO, &status) != 0 || !S_ISREG(status.st_mode)) {
    int ends[2];
    if (pipe2(ends, O_CLOEXEC) != 0)
      throw std::system_error(errno, std::generic_category(), "cannot create a pipe");
    captured_ = ends[0];
    errors_.emplace(STDERR_FILENO);
    relay_.emplace([this](std::string text) { relay(std::move(text)); }, captured_);
    dup2(ends[1], STDERR_FILENO);
    close(ends[1]);
    std::signal(SIGABRT, delay_abort);
  }
  dup2(STDERR_FILENO, STDOUT_FILENO);
  std::setvbuf(stdout, nullptr, _IOLBF, 0);
}

Console::~Console() {
  if (!errors_) return;
  std::fflush(stdout);
  relay_.reset();
  std::string rest;
  pollfd readable{captured_, POLLIN, 0};
  if (poll(&readable, 1, 0) > 0 && real::read_some(captured_, rest)) relay(std::move(rest));
  for (const int file : {STDOUT_FILENO, STDERR_FILENO}) dup2(errors_->file(), file);
}

void Console::relay(std::string text) {
  const std::size_t size = text.size();
  if (dropped_bytes_ > 0) {
    text.insert(0, fmt::format("\n{}: dropped {} bytes, because the standard error was not read\n",
                               real::node_program, dropped_bytes_));
  }
  dropped_bytes_ = errors_->push(std::move(text)) ? 0 : dropped_bytes_ + size;
}

}  // namespace lockstep::serve
