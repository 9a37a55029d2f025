// Lets the monitor thread of a Go server sleep while it has nothing to do.
//
// The monitor (sysmon) takes the processor from a goroutine that is blocked in a system call or
// that runs for long. To notice those, it wakes several times after every event. The supervisor
// knows when a thread blocks or polls, so it wakes the monitor only then.
#include "sim/hosted/supervisor/jobs.hpp"
#ifdef __x86_64__

#include <elf.h>
#include <fcntl.h>
#include <linux/futex.h>
#include <sys/syscall.h>
#include <unistd.h>

#include <algorithm>

namespace lockstep::sim::supervisor {
namespace {

constexpr Duration first_monitor_sleep = microseconds(20), longest_monitor_sleep = seconds(1);

// Whether a thread waits in a place in which it may hold the processor of Go's scheduler.
bool needs_monitor(Thread& thread) {
  if (thread.wait == Thread::Wait::none || !thread.is_alive()) return false;
  if (thread.wait == Thread::Wait::futex) return thread.int_argument(1) != FUTEX_WAIT_PRIVATE;
  return thread.wait != Thread::Wait::kernel || thread.call.call() != SYS_epoll_pwait;
}

}  // namespace

// Go's linker gives its sections names of their own.
bool GoMonitor::is_go_program(const Thread& thread) {
  const std::string path = "/proc/" + std::to_string(thread.id) + "/exe";
  const Descriptor file(open(path.c_str(), O_RDONLY | O_CLOEXEC));
  const auto read_at = [&](std::size_t offset, void* to, std::size_t size) {
    return pread(file.get(), to, size, static_cast<off_t>(offset)) > 0;
  };
  Elf64_Ehdr header{};
  Elf64_Shdr section{};
  std::string names(4096, '\0');
  return read_at(0, &header, sizeof header) &&
         read_at(header.e_shoff + header.e_shstrndx * sizeof section, &section, sizeof section) &&
         read_at(section.sh_offset, names.data(), std::min(names.size(), section.sh_size)) &&
         names.find(".noptrdata") != std::string::npos;
}

// For nanosleep(). Returns how long the thread sleeps.
Duration GoMonitor::prolong_monitor_sleep(Thread& thread, Duration length) {
  ThreadGroup& group = *thread.group;
  if (group.is_go && group.go_monitor == 0 && length == first_monitor_sleep &&
      thread.id != thread.process_id)
    group.go_monitor = thread.id;
  if (group.go_monitor != thread.id) return length;
  for (Thread& other : jobs_.threads)
    if (other.group == thread.group && needs_monitor(other)) return length;
  return std::max(length, longest_monitor_sleep);
}

void GoMonitor::alert_monitor(Thread& waiting) {
  if (waiting.id == waiting.group->go_monitor || !needs_monitor(waiting)) return;
  for (Thread& monitor : jobs_.threads) {
    if (monitor.id == waiting.group->go_monitor && monitor.wait == Wait::sleep)
      monitor.deadline = std::min(*monitor.deadline, jobs_.now + first_monitor_sleep);
  }
}

}  // namespace lockstep::sim::supervisor

#endif
