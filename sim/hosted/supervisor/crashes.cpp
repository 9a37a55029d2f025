#include "sim/hosted/supervisor/jobs.hpp"
#ifdef __x86_64__

#include <unistd.h>

#include <algorithm>
#include <array>
#include <filesystem>

#include "sim/hosted/supervisor/core_file.hpp"
#include "sim/hosted/supervisor/memory_map.hpp"
#include "sim/hosted/supervisor/stack_walk.hpp"

namespace lockstep::sim::supervisor {
namespace {

constexpr std::size_t remembered_faults = 8;
constexpr Duration longest_crash_report = milliseconds(100);
constexpr Address deepest_handler = 1 << 20, largest_frame = 1 << 16;

// Whether the stack above `top` has the context that the kernel saves for a handler. In it, the
// instruction pointer follows the stack pointer.
bool has_saved_context(const Thread& thread, Address top, const Registers& saved) {
  const std::array<Address, 2> wanted{saved.rsp, saved.rip};
  std::vector<Address> words;
  try {
    for (Address place = top / 8 * 8; place - top + 8 < deepest_handler;) {
      const Address size = page_size - place % page_size;
      words.resize(words.size() + size / 8);
      thread.read_bytes(place, &words[words.size() - size / 8], size);
      if (std::search(words.begin(), words.end(), wanted.begin(), wanted.end()) != words.end())
        return true;
      words = {words.back()};
      place += size;
    }
  } catch (const BadAddress&) {
    return false;  // the stack ends here
  }
  return false;
}

}  // namespace

bool is_crash_signal(int signal) {
  return signal == SIGSEGV || signal == SIGABRT || signal == SIGBUS || signal == SIGILL ||
         signal == SIGFPE;
}

void Crashes::before_signal(const Thread& thread, const siginfo_t& signal) {
  const int number = signal.si_signo;
  // These end a helper process in the normal course of things, as in a shell's pipeline.
  const bool ends_command = !thread.group->command.empty() &&
                            (number == SIGTRAP || number == SIGPIPE || number == SIGXFSZ);
  if (!jobs_.is_server || !(is_crash_signal(number) || ends_command)) return;
  const bool is_from_other =
      signal.si_code <= 0 && signal.si_pid != thread.process_id && signal.si_pid != getpid();
  if (is_from_other) return;
  const Fault fault{thread.id, signal, thread.registers(), thread.blocked_signals(), jobs_.now};
  if (thread.catches(number)) {
    if (!is_crash_signal(number)) return;
    std::deque<Fault>& faults = caught_[thread.process_id];
    faults.push_back(fault);
    if (faults.size() > remembered_faults) faults.pop_front();
    return;
  }
  if (thread.ignores(number)) return;
  if (const Fault* const first = fault_being_handled(thread)) return record(thread, *first);
  // Any thread may get the signal that a handler sends to its process.
  for (const Thread& other : jobs_.threads) {
    if (signal.si_code != SI_USER || other.process_id != thread.process_id || !other.is_alive())
      continue;
    if (const Fault* const first = fault_being_handled(other)) return record(other, *first);
  }
  record(thread, fault);
}

void Crashes::before_exit(const Thread& thread, int code) {
  const Fault* const fault = fault_being_handled(thread);
  if (fault == nullptr) return;
  // A program that has probed the processor with a fault may exit normally with that context still
  // on its stack. So an exit with 0 counts only while the signal is blocked, as it is in a handler.
  if (code != 0 || (thread.blocked_signals() & signal_bit(fault->signal.si_signo)) != 0)
    record(thread, *fault);
}

// The outermost one. A handler that has returned may have left its context on the stack, so the
// signal must also be in the state in which a running handler leaves it.
const Crashes::Fault* Crashes::fault_being_handled(const Thread& thread) const {
  const auto faults = caught_.find(thread.process_id);
  if (faults == caught_.end()) return nullptr;
  const Fault* outermost = nullptr;
  for (auto fault = faults->second.rbegin(); fault != faults->second.rend(); ++fault) {
    if (fault->thread != thread.id) continue;
    const int signal = fault->signal.si_signo;
    const std::uint64_t blocked = outermost ? outermost->blocked : thread.blocked_signals();
    const bool may_be_running = (blocked & signal_bit(signal)) != 0 || !thread.catches(signal) ||
                                (jobs_.trap_signals.is_reentrant(thread.process_id, signal) &&
                                 jobs_.now - fault->at < longest_crash_report);
    const Address top = outermost ? outermost->registers.rsp : thread.registers().rsp;
    if (may_be_running && has_saved_context(thread, top, fault->registers)) outermost = &*fault;
  }
  return outermost;
}

void Crashes::record(const Thread& thread, const Fault& fault) {
  Crash crash{fault.signal.si_signo, thread.group->name};
  const bool is_access = (crash.signal == SIGSEGV || crash.signal == SIGBUS) &&
                         fault.signal.si_code > 0 && fault.signal.si_code != SI_KERNEL;
  if (is_access) crash.address = reinterpret_cast<Address>(fault.signal.si_addr);
  StackWalk walk = walk_stack(thread, fault.registers);
  crash.frames = std::move(walk.frames);
  crash.problem = std::move(walk.problem);
  crash.is_stack_overflow =
      walk.is_cut && is_access &&
      *crash.address + largest_frame - fault.registers.rsp < 2 * largest_frame;
  if (jobs_.hooks.on_crash) jobs_.hooks.on_crash(stopped_process(thread, crash.signal));
  crashed_[thread.process_id] = std::make_shared<const Crash>(std::move(crash));
}

std::shared_ptr<const Crash> Crashes::take(pid_t process) {
  caught_.erase(process);
  const auto found = crashed_.extract(process);
  return found ? found.mapped() : nullptr;
}

StoppedProcess Crashes::stopped_process(const Thread& first, int signal) const {
  std::vector<Tracee> threads{Tracee{first.id}};
  for (const Thread& other : jobs_.threads) {
    if (other.process_id == first.process_id && other.id != first.id && other.is_alive())
      threads.push_back({other.id});
  }
  StoppedProcess process;
  process.name = first.group->name;
  process.id = jobs_.ids.virtual_id(first.process_id);
  process.threads = threads.size();
  std::error_code gone;  // the path then stays empty, and writing the core reports the error
  process.program =
      std::filesystem::read_symlink("/proc/" + std::to_string(first.id) + "/exe", gone);
  for (const Mapping& mapping : mappings_of(first)) {
    if (mapping.is_executable && mapping.has_file()) process.code_files.push_back(mapping.path);
  }
  process.write_core = [threads, signal](const std::string& path,
                                         const StoppedProcess::Relocation& relocate) {
    write_core_file(path, threads, signal, relocate);
  };
  return process;
}

}  // namespace lockstep::sim::supervisor

#endif
