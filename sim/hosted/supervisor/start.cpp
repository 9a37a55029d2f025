// Puts a new process under supervision, and finds out whether the host allows that.
#include <linux/audit.h>
#include <linux/filter.h>
#include <linux/seccomp.h>
#include <sys/personality.h>
#include <sys/prctl.h>
#include <sys/ptrace.h>
#include <sys/syscall.h>
#include <sys/wait.h>
#include <unistd.h>

#include <cstddef>
#include <cstdio>
#include <cstdlib>
#include <system_error>

#include "sim/hosted/supervisor/process.hpp"
#include "sim/hosted/supervisor/supervisor.hpp"

namespace lockstep::sim::supervisor {

#ifdef __x86_64__
namespace {

// Virtual ids start above the kernel's limit, so that they never name a real process.
constexpr std::int64_t least_virtual_id = 5'000'000, greatest_first_id = 90'000'000;

std::vector<sock_filter> system_call_filter() {
  std::vector<sock_filter> filter{BPF_STMT(BPF_LD | BPF_W | BPF_ABS, offsetof(seccomp_data, arch)),
                                  BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, AUDIT_ARCH_X86_64, 1, 0),
                                  BPF_STMT(BPF_RET | BPF_K, SECCOMP_RET_KILL_PROCESS),
                                  BPF_STMT(BPF_LD | BPF_W | BPF_ABS, offsetof(seccomp_data, nr))};
  const auto trace = [&](long number) {
    filter.push_back(BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, static_cast<unsigned>(number), 0, 1));
    filter.push_back(BPF_STMT(BPF_RET | BPF_K, SECCOMP_RET_TRACE));
  };
  const auto trace_for_standard_streams = [&](unsigned number, unsigned argument) {
    const unsigned descriptor = unsigned{offsetof(seccomp_data, args)} + 8 * argument;
    filter.push_back(BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, number, 0, 4));
    filter.push_back(BPF_STMT(BPF_LD | BPF_W | BPF_ABS, descriptor));
    filter.push_back(BPF_JUMP(BPF_JMP | BPF_JGT | BPF_K, STDERR_FILENO, 1, 0));
    filter.push_back(BPF_STMT(BPF_RET | BPF_K, SECCOMP_RET_TRACE));
    filter.push_back(BPF_STMT(BPF_RET | BPF_K, SECCOMP_RET_ALLOW));
  };
  for (const auto& [number, handler] : Supervisor::handlers()) trace(number);
  // For Supervisor::note_descriptor_change().
  trace(SYS_signalfd);
  trace(SYS_signalfd4);
  trace_for_standard_streams(SYS_close, 0);
  trace_for_standard_streams(SYS_close_range, 0);
  trace_for_standard_streams(SYS_dup2, 1);
  trace_for_standard_streams(SYS_dup3, 1);
  filter.push_back(BPF_STMT(BPF_RET | BPF_K, SECCOMP_RET_ALLOW));
  return filter;
}

// Runs in the new process, which waits until it is traced.
void submit_to_supervision(Pipe& traced) {
  traced.writer = Descriptor();
  if (char byte = 0; read(traced.reader.get(), &byte, 1) != 1) _exit(EXIT_FAILURE);
  setpgid(0, 0);
  personality(ADDR_NO_RANDOMIZE);  // can_fix_addresses() reports a refusal
  // Files that one run leaves behind would change the next run.
  setenv("PYTHONDONTWRITEBYTECODE", "1", 0);
  setenv("JAVA_TOOL_OPTIONS", "-XX:-UsePerfData", 0);
  // With idle processors, Go's monitor thread wakes about sixty times after every message.
  setenv("GOMAXPROCS", "1", 0);
  std::vector<sock_filter> filter = system_call_filter();
  const sock_fprog program{static_cast<unsigned short>(filter.size()), filter.data()};
  if (prctl(PR_SET_TSC, PR_TSC_SIGSEGV) != 0 || prctl(PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0) != 0 ||
      prctl(PR_SET_SECCOMP, SECCOMP_MODE_FILTER, &program) != 0)
    _exit(EXIT_FAILURE);
}

}  // namespace

Supervisor::Supervisor(const Command& command, const VirtualHost& host)
    : entropy_(mix_seed(host.seed, 1)),
      schedule_(mix_seed(host.seed, 2)),
      preemption_random_(mix_seed(host.seed, 3)),
      preemption_(command.preemption),
      epoch_(host.epoch),
      cpu_limit_(command.cpu_limit),
      first_virtual_id_(static_cast<pid_t>(entropy_.between(least_virtual_id, greatest_first_id))) {
  Pipe traced;
  const pid_t id = streams_.launch(command, [&] { submit_to_supervision(traced); });
  constexpr long options = PTRACE_O_EXITKILL | PTRACE_O_TRACESECCOMP | PTRACE_O_TRACEEXEC |
                           PTRACE_O_TRACECLONE | PTRACE_O_TRACEFORK | PTRACE_O_TRACEVFORK;
  if (ptrace(PTRACE_SEIZE, id, nullptr, options) != 0) {
    const int error = errno;
    kill(id, SIGKILL);
    waitpid(id, nullptr, 0);
    throw std::system_error(error, std::generic_category(), "ptrace is refused");
  }
  Thread& first = add_thread(id, id, 0);
  first.interrupt();
  await_stop(first);
  if (::write(traced.writer.get(), "", 1) != 1) throw_errno("cannot release a new process");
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
