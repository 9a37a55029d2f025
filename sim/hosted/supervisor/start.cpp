// Puts a new process under supervision, and finds out whether the host allows that.
#include <fcntl.h>
#include <linux/audit.h>
#include <linux/filter.h>
#include <linux/seccomp.h>
#include <sys/ioctl.h>
#include <sys/mman.h>
#include <sys/personality.h>
#include <sys/prctl.h>
#include <sys/ptrace.h>
#include <sys/resource.h>
#include <sys/syscall.h>
#include <sys/wait.h>
#include <unistd.h>

#include <cstddef>
#include <cstdio>
#include <cstdlib>
#include <system_error>

#include "sim/hosted/supervisor/jobs.hpp"
#include "sim/hosted/supervisor/process.hpp"

namespace lockstep::sim::supervisor {

#ifdef __x86_64__
namespace {

// A seccomp program. The first rule that applies to a call decides.
class CallFilter {
 public:
  struct Condition {
    unsigned argument, value;
    unsigned short comparison = BPF_JEQ;
  };
  void add(long number, unsigned action, std::initializer_list<Condition> conditions = {}) {
    auto left = static_cast<unsigned char>(2 * conditions.size() + 1);
    load(offsetof(seccomp_data, nr));
    code_.push_back(BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, static_cast<unsigned>(number), 0, left));
    for (const Condition& condition : conditions) {
      left = static_cast<unsigned char>(left - 2);
      load(offsetof(seccomp_data, args) + 8 * condition.argument);
      const auto jump = static_cast<unsigned short>(BPF_JMP | condition.comparison | BPF_K);
      code_.push_back({jump, 0, left, condition.value});
    }
    code_.push_back(BPF_STMT(BPF_RET | BPF_K, action));
  }
  void add_from(unsigned number, unsigned action) {
    load(offsetof(seccomp_data, nr));
    code_.push_back(BPF_JUMP(BPF_JMP | BPF_JGE | BPF_K, number, 0, 1));
    code_.push_back(BPF_STMT(BPF_RET | BPF_K, action));
  }
  bool install() {
    code_.push_back(BPF_STMT(BPF_RET | BPF_K, SECCOMP_RET_ALLOW));
    const sock_fprog program{static_cast<unsigned short>(code_.size()), code_.data()};
    return prctl(PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0) == 0 &&
           prctl(PR_SET_SECCOMP, SECCOMP_MODE_FILTER, &program) == 0;
  }

 private:
  void load(std::size_t offset) {
    if (std::exchange(loaded_, offset) == offset && offset == offsetof(seccomp_data, nr)) return;
    code_.push_back(BPF_STMT(BPF_LD | BPF_W | BPF_ABS, static_cast<unsigned>(offset)));
  }

  std::vector<sock_filter> code_{BPF_STMT(BPF_LD | BPF_W | BPF_ABS, offsetof(seccomp_data, arch)),
                                 BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, AUDIT_ARCH_X86_64, 1, 0),
                                 BPF_STMT(BPF_RET | BPF_K, SECCOMP_RET_KILL_PROCESS)};
  std::size_t loaded_ = offsetof(seccomp_data, arch);
};

// Runs in the new process, which waits until it is traced. It must not keep Lockstep's descriptors
// in the meantime, because some of them stand for the sockets of other programs.
void wait_until_traced(const Pipe& traced) {
  constexpr int kept = STDERR_FILENO + 1;
  dup2(traced.reader.get(), kept);
  closefrom(kept + 1);
  if (char byte = 0; read(kept, &byte, 1) != 1) _exit(EXIT_FAILURE);
}

void fix_process_settings() {
  setpgid(0, 0);
  personality(ADDR_NO_RANDOMIZE);  // can_fix_addresses() reports a refusal
  // Files that one run leaves behind would change the next run.
  setenv("PYTHONDONTWRITEBYTECODE", "1", 0);
  setenv("JAVA_TOOL_OPTIONS", "-XX:-UsePerfData", 0);
  // With idle processors, Go's monitor thread wakes about sixty times after every message.
  setenv("GOMAXPROCS", "1", 0);
}

// The supervisor keeps a copy of most descriptors of a server.
void allow_many_descriptors() {
  rlimit limit{};
  if (getrlimit(RLIMIT_NOFILE, &limit) != 0) throw_errno("cannot read the limit of descriptors");
  limit.rlim_cur = limit.rlim_max;
  setrlimit(RLIMIT_NOFILE, &limit);  // open_file() reports a limit that is too low
}

}  // namespace

Supervisor::Supervisor(const Command& command, const VirtualHost& host)
    : jobs_(std::make_unique<Jobs>(*this, command, host)) {
  if (jobs_->is_server) {
    allow_many_descriptors();
    jobs_->host->keep_ticking();
  }
  jobs_->starter.start_command(command, command.arguments, command.companions.empty());
  for (const std::vector<std::string>& arguments : command.companions)
    jobs_->starter.start_command(command, arguments, &arguments == &command.companions.back());
}

Supervisor::~Supervisor() { jobs_->lifecycle.kill_all(); }

void Supervisor::start_guest(const std::vector<std::string>& arguments) {
  jobs_->starter.start_command(jobs_->command, arguments, true);
  jobs_->threads.back().group->is_guest = true;
  jobs_->threads.back().group->origin.reset();
}

Step Supervisor::step(Instant now, std::string_view input) {
  return jobs_->scheduler.step(now, input);
}

void Starter::start_command(Command command, const std::vector<std::string>& arguments,
                            bool is_last) {
  command.arguments = arguments;
  Pipe traced, prepared;
  const auto prepare = [&] {
    for (const auto& installed : jobs_.extensions.installed())
      installed.extension->prepare_process();
    if (jobs_.facts != nullptr) jobs_.machine.enter_machine();
    wait_until_traced(traced);
    fix_process_settings();
    install_filter();
  };
  const pid_t id = jobs_.streams.launch(command, prepare, is_last && !jobs_.is_server);
  prepared.writer = Descriptor();
  for (char byte = 0; ::read(prepared.reader.get(), &byte, 1) < 0 && errno == EINTR;) continue;
  constexpr long options = PTRACE_O_EXITKILL | PTRACE_O_TRACESECCOMP | PTRACE_O_TRACEEXEC |
                           PTRACE_O_TRACECLONE | PTRACE_O_TRACEFORK | PTRACE_O_TRACEVFORK;
  if (ptrace(PTRACE_SEIZE, id, nullptr, options) != 0) {
    const int error = errno;
    kill(id, SIGKILL);
    waitpid(id, nullptr, 0);
    Step last;
    if (is_last) jobs_.streams.drain(last);
    throw std::system_error(error, std::generic_category(),
                            last.errors.empty() ? "ptrace is refused" : last.errors);
  }
  Thread& first = jobs_.lifecycle.add_thread(id, id, 0);
  first.group->command = arguments.front().substr(arguments.front().rfind('/') + 1);
  first.group->origin = std::make_shared<const std::vector<std::string>>(arguments);
  first.group->vdso = reinterpret_cast<Address>(jobs_.vdso.start());
  first.interrupt();
  jobs_.execution.await_stop(first);
  if (::write(traced.writer.get(), "", 1) != 1) throw_errno("cannot release a new process");
}

void Starter::install_filter() const {
  constexpr unsigned trace = SECCOMP_RET_TRACE, allow = SECCOMP_RET_ALLOW;
  constexpr unsigned first_call_after_linux_6_1 = 451, read_auxiliary_vector = 0x41555856;
  CallFilter filter;
  // Go's scheduler looks for events with these arguments, and reads the clock between two looks.
  if (jobs_.is_server) filter.add(SYS_epoll_pwait, allow, {{2, 128}, {3, 0}});
  for (const auto& installed : jobs_.extensions.installed()) {
    for (const long number : installed.extension->calls())
      if (number != SYS_mmap && number != SYS_fcntl) filter.add(number, trace);
    if (!installed.calls[SYS_mmap]) continue;
    filter.add(SYS_mmap, allow, {{3, MAP_ANONYMOUS, BPF_JSET}});
    filter.add(SYS_mmap, trace, {{3, MAP_SHARED, BPF_JSET}});
  }
  for (const auto& [number, handler] : Supervisor::handlers()) filter.add(number, trace);
  for (const int operation : {F_GETLK, F_SETLKW, F_OFD_SETLKW, F_SETOWN, F_GETOWN_EX})
    filter.add(SYS_fcntl, trace, {{1, static_cast<unsigned>(operation)}});
  if (jobs_.is_server) filter.add(SYS_fcntl, trace, {{1, F_SETFL}});  // for offer_stream()
  filter.add(SYS_fcntl, allow);
  for (const auto& [number, handler] : rare_handlers()) filter.add(number, trace);
  if (jobs_.is_server) {
    for (const auto& [number, handler] : server_handlers()) filter.add(number, trace);
    filter.add(SYS_ioctl, trace, {{1, FIONBIO}});
    filter.add_from(first_call_after_linux_6_1, SECCOMP_RET_ERRNO | ENOSYS);
    // Without privileges, the supervisor could no longer read the program's memory.
    filter.add(SYS_prctl, SECCOMP_RET_ERRNO, {{0, PR_SET_DUMPABLE}});
    // The kernel's copy of that vector leads to the real clocks.
    filter.add(SYS_prctl, SECCOMP_RET_ERRNO | EINVAL, {{0, read_auxiliary_vector}});
  }
  filter.add(SYS_rt_sigaction, allow, {{4, TrapSignals::own_call_mark}});
  for (const int signal : {SIGSEGV, SIGTRAP})
    filter.add(SYS_rt_sigaction, trace, {{0, static_cast<unsigned>(signal)}});
  // For note_descriptor_change() and forget_closed_files().
  for (const long number : {SYS_signalfd, SYS_signalfd4}) filter.add(number, trace);
  for (const long number : {SYS_close, SYS_close_range, SYS_dup2, SYS_dup3}) {
    const unsigned closed = number == SYS_dup2 || number == SYS_dup3 ? 1 : 0;
    if (!jobs_.is_server) filter.add(number, allow, {{closed, STDERR_FILENO, BPF_JGT}});
    filter.add(number, trace);
  }
  if (prctl(PR_SET_TSC, PR_TSC_SIGSEGV) != 0 || !filter.install()) _exit(EXIT_FAILURE);
}

std::unique_ptr<Process> start_in_virtual_time(const Command& command, const VirtualHost& host) {
  return std::make_unique<Supervisor>(command, host);
}
#else
std::unique_ptr<Process> start_in_virtual_time(const Command&, const VirtualHost&) {
  throw std::system_error(ENOTSUP, std::generic_category(), "the processor is not x86-64");
}
#endif

std::optional<std::string> virtual_time_obstacle() {
  try {
    const Command trial{{"/bin/sh", "-c", "echo $$"}, "/"};
    const Step step = start_in_virtual_time(trial, {})->step(Instant(), "");
    if (step.output.empty()) return "the kernel does not let Lockstep intercept system calls";
    return std::nullopt;
  } catch (const std::system_error& error) {
    return error.what();
  }
}

bool can_fix_addresses() {
  const int previous = personality(ADDR_NO_RANDOMIZE);
  if (previous >= 0) personality(static_cast<unsigned long>(previous));
  return previous >= 0;
}

}  // namespace lockstep::sim::supervisor
