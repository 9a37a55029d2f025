// Holds threads back at seeded system calls.
#pragma once
#ifdef __x86_64__

#include <cstdint>

#include "sim/hosted/supervisor/program_state.hpp"

namespace lockstep::sim::supervisor {

class Preemptions {
 public:
  enum class Preemption : std::uint8_t { none, before_call, after_call };

  explicit Preemptions(Jobs& jobs);

  [[nodiscard]] bool has_siblings(const Thread& thread) const;
  Preemption choose_preemption(const Thread& thread);
  std::int64_t pass_readings(const Thread& thread, std::int64_t most, Random& random) const;
  void preempt(Thread& thread);
  [[nodiscard]] bool are_off() const { return preemption_.never(); }
  void switch_off() { preemption_ = {}; }
  [[nodiscard]] Random& random() { return preemption_random_; }

 private:
  Jobs& jobs_;
  Ratio preemption_;
  Random preemption_random_;
  Instant next_preemption_;  // at the earliest
};

}  // namespace lockstep::sim::supervisor

#endif
