// The teams of the workload `meet`. The names of a team's people and rooms have a common prefix, so
// one range of keys holds all its calendars.
#pragma once

#include <cstdint>
#include <string>

#include "core/base/ratio.hpp"

namespace lockstep::sim::sharded {

struct Teams {
  std::uint32_t count = 0;  // 0: anybody meets anybody, and names have no prefix
  Ratio across = {};        // share of the meetings with guests of another team; needs two teams
  friend bool operator==(const Teams&, const Teams&) = default;
};

// "t1." for team 0.
[[nodiscard]] inline std::string team_prefix(std::uint64_t team) {
  return std::string("t").append(std::to_string(team + 1)).append(".");
}

}  // namespace lockstep::sim::sharded
