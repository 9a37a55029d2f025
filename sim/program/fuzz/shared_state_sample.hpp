// Chooses the runs of a campaign that are tested for shared state, because the test can cost as
// much as three runs. The choice does not depend on the number of jobs.
#pragma once

#include <cstdint>
#include <functional>
#include <string>

#include "sim/scenario/formats.hpp"

namespace lockstep::sim {

class SharedStateSample {
 public:
  explicit SharedStateSample(const ProtocolFormat& format);

  // Call this once for each seed, in order. `scenario` returns the seed's scenario as JSON text.
  [[nodiscard]] bool includes(std::uint64_t seed, const std::function<std::string()>& scenario);

 private:
  bool may_share_;
  std::uint64_t seen_ = 0, with_crashes_ = 0;
};

}  // namespace lockstep::sim
