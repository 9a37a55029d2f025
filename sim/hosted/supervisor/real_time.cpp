// The fallback for hosts without ptrace: the program runs freely, and its output is polled.
#include <signal.h>
#include <sys/prctl.h>
#include <sys/wait.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <thread>

#include "sim/hosted/supervisor/launch.hpp"
#include "sim/hosted/supervisor/process.hpp"

namespace lockstep::sim::supervisor {
namespace {

constexpr Duration shortest_poll = microseconds(200), longest_poll = milliseconds(4);

// A process group that ends with this object, and also when this process is killed. The group's
// leader does nothing but wait for the end of a pipe that only we can write to.
class ProcessGroup {
 public:
  ProcessGroup() : id_(fork()) {
    if (id_ < 0) throw_errno("cannot start a process");
    if (id_ == 0) lead();
    setpgid(id_, id_);
  }
  ~ProcessGroup() {
    const AdoptOrphans adopt;
    kill(-id_, SIGKILL);
    while (waitpid(-id_, nullptr, 0) > 0 || errno == EINTR) {
    }
  }
  [[nodiscard]] pid_t id() const { return id_; }

 private:
  [[noreturn]] void lead() const {
    setpgid(0, 0);
    dup2(lifeline_.reader.get(), STDIN_FILENO);
    closefrom(STDIN_FILENO + 1);
    char byte = 0;
    while (read(STDIN_FILENO, &byte, 1) < 0 && errno == EINTR) {
    }
    kill(-getpid(), SIGKILL);
    _exit(0);
  }

  Pipe lifeline_;
  pid_t id_;
};

class RealTimeProcess final : public Process {
 public:
  RealTimeProcess(const Command& command, std::chrono::steady_clock::time_point origin)
      : origin_(origin),
        cpu_limit_(command.cpu_limit),
        id_(streams_.launch(command, [this] { setpgid(0, group_.id()); })) {
    setpgid(id_, group_.id());
  }

  Step step(Instant now, std::string_view input) override {
    std::this_thread::sleep_until(origin_ + std::chrono::nanoseconds(now.ns()));
    Step step;
    step.repeatable = false;
    const Duration used = cpu_time(id_);
    if (int status = 0; waitpid(id_, &status, WNOHANG) == id_) {
      note_exit(status, step);
    } else if (used - used_when_responsive_ > cpu_limit_) {
      step.state = Step::State::stuck;
      step.reason = "computed for " + to_text(cpu_limit_) + " without reading its input";
    }
    const bool wrote = streams_.drain(step);
    if (!step.output.empty() || !streams_.has_unread_input()) used_when_responsive_ = used;
    streams_.queue(input);
    poll_ = streams_.feed() || wrote ? shortest_poll : std::min(poll_ * 2, longest_poll);
    step.wake = now + poll_;
    return step;
  }

 private:
  std::chrono::steady_clock::time_point origin_;
  Duration cpu_limit_, used_when_responsive_, poll_ = shortest_poll;
  StandardStreams streams_;
  ProcessGroup group_;
  pid_t id_;
};

}  // namespace

std::unique_ptr<Process> start_in_real_time(const Command& command,
                                            std::chrono::steady_clock::time_point origin) {
  return std::make_unique<RealTimeProcess>(command, origin);
}

}  // namespace lockstep::sim::supervisor
