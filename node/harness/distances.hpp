// Distances: what the regions of a scenario add to the way from one endpoint to another.
#pragma once

#include "sim/world/fabric/layout.hpp"

namespace lockstep::processes {

class Distances {
 public:
  explicit Distances(const sim::Scenario& scenario)
      : layout_(scenario), regions_(scenario.network.regions) {}

  [[nodiscard]] Duration one_way(std::uint32_t from, std::uint32_t to) const {
    return regions_ ? regions_->one_way[layout_.region(from)][layout_.region(to)] : Duration();
  }

 private:
  sim::Layout layout_;
  std::optional<sim::Regions> regions_;
};

}  // namespace lockstep::processes
