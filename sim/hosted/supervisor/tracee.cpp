#include "sim/hosted/supervisor/tracee.hpp"
#ifdef __x86_64__

#include <fcntl.h>
#include <signal.h>
#include <sys/ptrace.h>
#include <sys/stat.h>
#include <sys/uio.h>
#include <unistd.h>

#include <cerrno>
#include <cstdlib>
#include <string_view>

#include "sim/hosted/supervisor/launch.hpp"

namespace lockstep::sim::supervisor {
namespace {

constexpr unsigned long long no_call = ~0ULL;
constexpr int syscall_instruction_bytes = 2;

template <class Data>
void request(__ptrace_request what, pid_t thread, Data data, Address address = 0) {
  if (ptrace(what, thread, address, data) != 0 && errno != ESRCH) throw_errno("ptrace");
}

// The text after a label of /proc/ID/status, or an empty text.
const char* status_field(const std::string& status, const std::string& label) {
  const std::size_t found = status.find('\n' + label + ":\t");
  return found == std::string::npos ? "" : status.c_str() + found + label.size() + 3;
}

bool has_signal(const std::string& status, const char* label, int signal) {
  return (std::strtoull(status_field(status, label), nullptr, 16) & signal_bit(signal)) != 0;
}

}  // namespace

unsigned long long& Registers::argument(int index) {
  unsigned long long* const all[] = {&rdi, &rsi, &rdx, &r10, &r8, &r9};
  return *all[index];
}

Registers Registers::returning(long result) const {
  Registers changed = *this;
  changed.rax = static_cast<unsigned long long>(result);
  changed.orig_rax = no_call;
  return changed;
}

Registers Registers::repeating() const {
  Registers changed = returning(call());
  changed.rip -= syscall_instruction_bytes;
  return changed;
}

Registers Tracee::registers() const {
  Registers registers{};
  request(PTRACE_GETREGS, id, &registers);
  return registers;
}

void Tracee::set(const Registers& registers) const { request(PTRACE_SETREGS, id, &registers); }
void Tracee::resume(int signal) const { request(PTRACE_CONT, id, long{signal}); }
void Tracee::resume_until_call() const { request(PTRACE_SYSCALL, id, 0L); }
void Tracee::resume_for_one_instruction() const { request(PTRACE_SINGLESTEP, id, 0L); }

std::uint64_t Tracee::hash_of_registers() const {
  constexpr unsigned long long flags_of_debuggers = 0x10100;
  Registers general = registers();
  general.eflags &= ~flags_of_debuggers;
  user_fpregs_struct floating{};
  request(PTRACE_GETFPREGS, id, &floating);
  const auto hash = [](const auto& bytes) {
    return std::hash<std::string_view>()({reinterpret_cast<const char*>(&bytes), sizeof bytes});
  };
  return hash(general) ^ hash(floating.xmm_space) ^ hash(floating.st_space);
}

void Tracee::interrupt() const { request(PTRACE_INTERRUPT, id, 0L); }

pid_t Tracee::new_child() const {
  unsigned long child = 0;
  if (ptrace(PTRACE_GETEVENTMSG, id, nullptr, &child) != 0) throw_errno("ptrace");
  return static_cast<pid_t>(child);
}

std::optional<std::uint64_t> Tracee::exchange_code(Address place, std::uint64_t code) const {
  errno = 0;
  const long previous = ptrace(PTRACE_PEEKTEXT, id, place, nullptr);
  if (errno != 0 || ptrace(PTRACE_POKETEXT, id, place, code) != 0) return std::nullopt;
  return static_cast<std::uint64_t>(previous);
}

std::uint64_t Tracee::exchange_blocked_signals(std::uint64_t signals) const {
  const std::uint64_t previous = blocked_signals();
  request(PTRACE_SETSIGMASK, id, &signals, sizeof signals);
  return previous;
}

std::uint64_t Tracee::blocked_signals() const {
  std::uint64_t signals = 0;
  request(PTRACE_GETSIGMASK, id, &signals, sizeof signals);
  return signals;
}

bool Tracee::catches(int signal) const { return has_signal(proc_file("status"), "SigCgt", signal); }
bool Tracee::ignores(int signal) const { return has_signal(proc_file("status"), "SigIgn", signal); }

siginfo_t Tracee::signal() const {
  siginfo_t signal{};
  request(PTRACE_GETSIGINFO, id, &signal);
  return signal;
}

void Tracee::set(const siginfo_t& signal) const { request(PTRACE_SETSIGINFO, id, &signal); }

std::string Tracee::read_text(Address from) const {
  constexpr std::size_t piece = 256, longest = 8192;  // an aligned piece lies within one page
  std::string text;
  while (text.size() < longest) {
    const std::size_t before = text.size(), size = piece - (from + before) % piece;
    text.resize(before + size);
    read_bytes(from + before, &text[before], size);
    if (text.find('\0', before) != std::string::npos) break;
  }
  return text.c_str();
}

void Tracee::read_bytes(Address from, void* to, std::size_t size) const {
  const iovec ours{to, size}, theirs{reinterpret_cast<void*>(from), size};
  if (process_vm_readv(id, &ours, 1, &theirs, 1, 0) != static_cast<ssize_t>(size))
    throw BadAddress();
}

void Tracee::write_bytes(Address to, const void* from, std::size_t size) const {
  const iovec ours{const_cast<void*>(from), size}, theirs{reinterpret_cast<void*>(to), size};
  if (process_vm_writev(id, &ours, 1, &theirs, 1, 0) != static_cast<ssize_t>(size))
    throw BadAddress();
}

std::string Tracee::proc_file(const char* name) const {
  const std::string path = "/proc/" + std::to_string(id) + "/" + name;
  const Descriptor file(open(path.c_str(), O_RDONLY | O_CLOEXEC));
  std::string text;
  char buffer[4096];
  for (ssize_t count = 0; (count = ::read(file.get(), buffer, sizeof buffer)) > 0;)
    text.append(buffer, static_cast<std::size_t>(count));
  return text;
}

char Tracee::state() const { return *status_field(proc_file("status"), "State"); }
pid_t Tracee::process() const { return std::atoi(status_field(proc_file("status"), "Tgid")); }

PendingSignals Tracee::pending_signals() const {
  const std::string status = proc_file("status");
  const auto signals = [&](const char* label) -> std::uint64_t {
    return std::strtoull(status_field(status, label), nullptr, 16);
  };
  constexpr std::uint64_t ignored_by_default =
      signal_bit(SIGCHLD) | signal_bit(SIGCONT) | signal_bit(SIGURG) | signal_bit(SIGWINCH);
  const std::uint64_t ignored = signals("SigIgn") | (ignored_by_default & ~signals("SigCgt"));
  const std::uint64_t pending = signals("SigPnd") | signals("ShdPnd"), blocked = signals("SigBlk");
  return {pending & ~ignored, blocked, pending & blocked};
}

struct stat Tracee::file(int descriptor) const {
  const std::string path = "/proc/" + std::to_string(id) + "/fd/" + std::to_string(descriptor);
  struct stat status {};
  if (stat(path.c_str(), &status) != 0) return {};
  return status;
}

}  // namespace lockstep::sim::supervisor

#endif
