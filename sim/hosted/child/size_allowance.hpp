// The time that a program gets for an answer beyond its timeout, because it handles much data.
//
// Reading a command, writing an answer and taking a snapshot of the state all take time in
// proportion to their size. An endless loop earns no time: the state is measured early in the step,
// and the allowance ends if the program's memory keeps growing.
#pragma once

#include <sys/types.h>

#include <cstddef>
#include <cstdint>
#include <optional>

#include "core/base/time.hpp"

namespace lockstep::child {

// The size of the largest answer or message: an eighth of this host's memory, because several
// copies exist on the way.
[[nodiscard]] std::size_t largest_transfer();

class SizeAllowance {
 public:
  // Measures this process from now on.
  void watch(pid_t process) { process_ = process; }
  void begin_command(std::size_t bytes) {
    transferred_ = bytes;
    resident_.reset();
  }
  void add_answer(std::size_t bytes) { transferred_ += bytes; }
  // Call this whenever the program has been silent for a moment. Only the first call counts.
  void measure_state();

  // Zero for small commands of a small program.
  [[nodiscard]] Duration time() const;
  [[nodiscard]] bool covers(Duration overdue) const;

 private:
  pid_t process_ = 0;
  std::uint64_t transferred_ = 0;
  std::optional<std::uint64_t> resident_;
};

}  // namespace lockstep::child
