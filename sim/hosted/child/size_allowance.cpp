#include "sim/hosted/child/size_allowance.hpp"

#include <unistd.h>

#include <algorithm>
#include <fstream>
#include <string>

namespace lockstep::child {
namespace {

constexpr std::uint64_t transferred_bytes_per_second = 1 << 20, state_bytes_per_second = 8 << 20;
constexpr std::uint64_t bytes_of_idle_program = 64 << 20;
// Parsed JSON takes many times the memory of its text, and a snapshot copies the state.
constexpr std::uint64_t most_growth_per_transferred_byte = 64, most_growth_per_state_byte = 16;

std::uint64_t bytes_of_pages(std::uint64_t pages) {
  return pages * static_cast<std::uint64_t>(sysconf(_SC_PAGESIZE));
}

// Zero if the process has ended.
std::uint64_t resident_bytes_of(pid_t process) {
  std::uint64_t mapped = 0, resident = 0;
  std::ifstream("/proc/" + std::to_string(process) + "/statm") >> mapped >> resident;
  return bytes_of_pages(resident);
}

}  // namespace

std::size_t largest_transfer() {
  static const std::size_t largest =
      bytes_of_pages(static_cast<std::uint64_t>(sysconf(_SC_PHYS_PAGES))) / 8;
  return largest;
}

void SizeAllowance::measure_state() {
  if (!resident_) resident_ = resident_bytes_of(process_);
}

Duration SizeAllowance::time() const {
  const std::uint64_t state =
      std::max(resident_.value_or(0), bytes_of_idle_program) - bytes_of_idle_program;
  return seconds(static_cast<std::int64_t>(transferred_ / transferred_bytes_per_second +
                                           state / state_bytes_per_second));
}

bool SizeAllowance::covers(Duration overdue) const {
  if (overdue >= time()) return false;
  const std::uint64_t expected =
      std::max(resident_.value_or(0), bytes_of_idle_program) * most_growth_per_state_byte +
      transferred_ * most_growth_per_transferred_byte;
  return resident_bytes_of(process_) <= expected;
}

}  // namespace lockstep::child
