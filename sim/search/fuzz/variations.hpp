// The scenarios around one that exists, as draw_around() describes them. The base is parsed once.
#pragma once

#include <cstdint>

#include "sim/scenario/draft.hpp"
#include "sim/scenario/scenario.hpp"
#include "sim/search/fuzz/draw.hpp"
#include "sim/search/fuzz/fault_model.hpp"

namespace lockstep::sim {

class Variations {
 public:
  // Throws ScenarioError if `base` is no scenario.
  explicit Variations(const Json& base);

  [[nodiscard]] Draft draw(std::uint64_t seed, Budget budget) const;

 private:
  Draft base_;
  Scenario parsed_;
  FaultModel model_;
};

}  // namespace lockstep::sim
