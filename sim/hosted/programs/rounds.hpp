// Divides the faults of a run into rounds, at the scenario's breaks. The faults of a round strike
// only if the cluster has recovered from the one before.
#pragma once

#include <cstddef>
#include <cstdint>
#include <vector>

#include "sim/hosted/programs/settings.hpp"
#include "sim/world/faults/injector.hpp"

namespace lockstep::sim::programs {

class Rounds {
 public:
  // Disarms the faults of all rounds but the first. The arguments outlive this object.
  Rounds(const std::vector<Break>& breaks, std::vector<Fault>& faults);

  // The break that ends the current round; null in the last one.
  [[nodiscard]] const Break* next_break() const {
    return round_ < breaks_.size() ? &breaks_[round_] : nullptr;
  }
  void begin_next(FaultInjector& injector);
  void drop_rest() { round_ = breaks_.size(); }

 private:
  struct Waiting {
    std::size_t round;
    Fault* fault;
    Fault::When when;
    std::uint32_t times;
  };
  const std::vector<Break>& breaks_;
  std::vector<Waiting> waiting_;
  std::size_t round_ = 0;
};

}  // namespace lockstep::sim::programs
