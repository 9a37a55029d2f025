// Watches a search: enforces its limits on time and memory, and shows its progress on stderr.
#pragma once

#include <chrono>

#include "sim/program/common/interrupts.hpp"
#include "sim/search/explore/explore.hpp"

namespace lockstep::sim {

[[nodiscard]] unsigned usable_cores();
// Half of the machine's memory, or of the container's if that is less.
[[nodiscard]] std::uint64_t default_search_mib();

class SearchLimits {
 public:
  SearchLimits(std::uint64_t max_seconds, std::uint64_t max_mib)
      : max_seconds_(max_seconds), max_mib_(max_mib) {}

  // For explore::Options::poll.
  [[nodiscard]] std::string poll(const explore::Counts& counts);
  [[nodiscard]] double elapsed() const;
  void clear_progress() const;

 private:
  NotesInterrupts interrupts_;
  std::uint64_t max_seconds_, max_mib_;
  std::chrono::steady_clock::time_point start_ = std::chrono::steady_clock::now();
  double next_check_ = 0, next_line_ = 1;  // in seconds since the start
};

}  // namespace lockstep::sim
