#include "sim/program/explore/limits.hpp"

#include <fmt/core.h>
#include <sched.h>
#include <unistd.h>

#include <algorithm>
#include <fstream>

namespace lockstep::sim {
namespace {

std::uint64_t pages_in_mib(long pages) {
  return static_cast<std::uint64_t>(pages * sysconf(_SC_PAGESIZE)) >> 20;
}

// Includes child processes, in which the machines of a Python protocol live.
std::uint64_t resident_mib(pid_t process) {
  long size = 0, resident = 0;
  std::ifstream(fmt::format("/proc/{}/statm", process)) >> size >> resident;
  std::uint64_t total = pages_in_mib(resident);
  std::ifstream children(fmt::format("/proc/{0}/task/{0}/children", process));
  for (pid_t child = 0; children >> child;) total += resident_mib(child);
  return total;
}

}  // namespace

unsigned usable_cores() {
  cpu_set_t cores;
  if (sched_getaffinity(0, sizeof cores, &cores) != 0) return 1;
  return static_cast<unsigned>(CPU_COUNT(&cores));
}

std::uint64_t default_search_mib() {
  std::uint64_t mib = pages_in_mib(sysconf(_SC_PHYS_PAGES));
  if (std::uint64_t bytes = 0; std::ifstream("/sys/fs/cgroup/memory.max") >> bytes)
    mib = std::min(mib, bytes >> 20);
  return mib / 2;
}

double SearchLimits::elapsed() const {
  return std::chrono::duration<double>(std::chrono::steady_clock::now() - start_).count();
}

std::string SearchLimits::poll(const explore::Counts& counts) {
  const double now = elapsed();
  if (now < next_check_) return {};
  next_check_ = now + 0.02;
  const std::uint64_t mib = resident_mib(getpid());
  if (NotesInterrupts::came()) return "interrupted";
  if (now >= static_cast<double>(max_seconds_))
    return fmt::format("the time limit of {} s was reached; raise --seconds or tighten the bounds",
                       max_seconds_);
  if (mib >= max_mib_)
    return fmt::format(
        "the memory limit of {} MiB was reached; raise --memory or tighten the bounds", max_mib_);
  if (now < next_line_) return {};
  const bool terminal = isatty(STDERR_FILENO) != 0;
  next_line_ = now + (terminal ? 0.25 : 10);
  clear_progress();
  fmt::print(stderr, "{:.0f} s: {} states, {} queued, depth {}, {} MiB{}", now, counts.states,
             counts.states - counts.expanded, counts.depth, mib, terminal ? "" : "\n");
  return {};
}

void SearchLimits::clear_progress() const {
  if (isatty(STDERR_FILENO) != 0) fmt::print(stderr, "\r\033[K");
}

}  // namespace lockstep::sim
