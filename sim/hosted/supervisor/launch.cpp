#include "sim/hosted/supervisor/launch.hpp"

#include <fcntl.h>
#include <signal.h>
#include <sys/ioctl.h>
#include <sys/prctl.h>
#include <sys/resource.h>
#include <sys/wait.h>
#include <unistd.h>

#include <cerrno>
#include <cstdio>
#include <cstdlib>
#include <cstring>
#include <system_error>

namespace lockstep::sim::supervisor {
namespace {

constexpr int cannot_execute = 127;

// The program must not depend on how Lockstep itself was started.
void reset_inherited_state() {
  sigset_t none;
  sigemptyset(&none);
  sigprocmask(SIG_SETMASK, &none, nullptr);
  for (int number = 1; number < NSIG; ++number) signal(number, SIG_DFL);
  const rlimit no_core_files{0, 0};
  setrlimit(RLIMIT_CORE, &no_core_files);
  for (const char* name : {"_", "PWD", "OLDPWD", "SHLVL"}) unsetenv(name);
}

void replace_environment(const std::vector<std::string>& variables) {
  clearenv();
  for (const std::string& variable : variables) putenv(strdup(variable.c_str()));
  setenv("PATH", "/usr/local/bin:/usr/bin:/bin:/usr/local/sbin:/usr/sbin:/sbin", 0);
  setenv("HOME", ".", 0);
  setenv("LANG", "C.UTF-8", 0);
  setenv("TZ", "UTC", 0);
}

bool read_available(const Pipe& pipe, std::string& to) {
  char buffer[1 << 16];  // the capacity of a pipe
  const ssize_t count = read(pipe.reader.get(), buffer, sizeof buffer);
  if (count < 0 && errno != EAGAIN) throw_errno("cannot read a program's output");
  if (count > 0) to.append(buffer, static_cast<std::size_t>(count));
  return count > 0;
}

}  // namespace

void throw_errno(const char* what) {
  throw std::system_error(errno, std::generic_category(), what);
}

Descriptor::~Descriptor() {
  if (number_ >= 0) close(number_);
}

Pipe::Pipe() {
  int ends[2];
  if (pipe2(ends, O_CLOEXEC) != 0) throw_errno("cannot create a pipe");
  reader = Descriptor(ends[0]);
  writer = Descriptor(ends[1]);
  if (fstat(ends[0], &identity) != 0) throw_errno("cannot examine a pipe");
}

pid_t StandardStreams::launch(const Command& command, const std::function<void()>& prepare,
                              bool is_last) {
  std::vector<std::string> texts = command.arguments;
  std::vector<char*> arguments;
  for (std::string& text : texts) arguments.push_back(text.data());
  arguments.push_back(nullptr);

  const pid_t id = fork();
  if (id < 0) throw_errno("cannot start a process");
  if (id == 0) {
    prctl(PR_SET_PDEATHSIG, SIGKILL);
    dup2(input_.reader.get(), STDIN_FILENO);
    dup2(output_.writer.get(), STDOUT_FILENO);
    dup2(errors_.writer.get(), STDERR_FILENO);
    reset_inherited_state();
    if (command.environment) replace_environment(*command.environment);
    prepare();
    closefrom(STDERR_FILENO + 1);
    if (chdir(command.directory.c_str()) == 0) execvp(arguments[0], arguments.data());
    dprintf(STDERR_FILENO, "cannot execute %s: %s; check its #! line\n", arguments[0],
            std::strerror(errno));
    _exit(cannot_execute);
  }
  for (const Descriptor* ours : {&input_.writer, &output_.reader, &errors_.reader})
    fcntl(ours->get(), F_SETFL, O_NONBLOCK);
  if (!is_last) return id;
  // The reader of the input stays open, so that writing to a dead program raises no SIGPIPE.
  output_.writer = Descriptor();
  errors_.writer = Descriptor();
  return id;
}

bool StandardStreams::feed() {
  if (queued_.empty()) return false;
  input_is_empty_ = false;
  const ssize_t count = write(input_.writer.get(), queued_.data(), queued_.size());
  if (count < 0 && errno != EAGAIN) throw_errno("cannot write a program's input");
  if (count > 0) queued_.erase(0, static_cast<std::size_t>(count));
  return count > 0;
}

bool StandardStreams::drain(Step& step) const {
  const bool had_output = read_available(output_, step.output);
  return read_available(errors_, step.errors) || had_output;
}

bool StandardStreams::has_unread_input() const {
  if (input_is_empty_) return false;
  int bytes = 0;
  input_is_empty_ = ioctl(input_.reader.get(), FIONREAD, &bytes) != 0 || bytes == 0;
  return !input_is_empty_;
}

bool StandardStreams::input_blocks() const {
  return (fcntl(input_.reader.get(), F_GETFL) & O_NONBLOCK) == 0;
}

AdoptOrphans::AdoptOrphans() { prctl(PR_SET_CHILD_SUBREAPER, 1); }
AdoptOrphans::~AdoptOrphans() { prctl(PR_SET_CHILD_SUBREAPER, 0); }

std::string exit_text(int status) {
  if (!WIFSIGNALED(status)) return "exited with code " + std::to_string(WEXITSTATUS(status));
  return "was killed by signal " + std::to_string(WTERMSIG(status)) + " (" +
         strsignal(WTERMSIG(status)) + ")";
}

void note_exit(int status, Step& step) {
  step.state = Step::State::exited;
  step.reason = exit_text(status);
  if (WIFSIGNALED(status)) {
    step.exit_signal = WTERMSIG(status);
  } else {
    step.exit_code = WEXITSTATUS(status);
  }
}

Duration cpu_time(pid_t process) {
  clockid_t clock{};
  timespec used{};
  if (clock_getcpuclockid(process, &clock) != 0 || clock_gettime(clock, &used) != 0) return {};
  return seconds(used.tv_sec) + nanoseconds(used.tv_nsec);
}

}  // namespace lockstep::sim::supervisor
