// What can be said of a fault before the run: whom it means, how often it strikes, how long a draw
// of its latency is.
#pragma once

#include <cstdint>
#include <set>
#include <vector>

#include "core/base/time.hpp"
#include "sim/scenario/scenario.hpp"

namespace lockstep::sim {

// Whom a list of targets means, as far as that can be said before the run.
struct Reach {
  std::set<std::uint32_t> nodes;
  std::uint32_t somebody = 0;
  bool clients = false;
  bool rest = false;

  [[nodiscard]] std::uint32_t size() const {
    return static_cast<std::uint32_t>(nodes.size()) + somebody;
  }
};
[[nodiscard]] Reach reach_of(const std::vector<Target>& targets, std::uint32_t nodes);

// At most.
[[nodiscard]] std::int64_t strikes_of(const Fault& fault);
// The longest that is drawn, but for one draw in thousands.
[[nodiscard]] Duration longest_of(const Latency& latency);

}  // namespace lockstep::sim
