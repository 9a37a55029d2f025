// The key `fuzz` of a scenario of unmodified programs: which faults a campaign may generate.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "sim/scenario/reader.hpp"

namespace lockstep::sim {

struct FuzzLimits {
  std::vector<std::string> faults;      // kinds, such as "kill"; never empty
  std::vector<std::string> targets;     // "n1", "leader", "follower" or "all"; never empty
  std::optional<Duration> from, until;  // all faults begin and end between the two
  std::optional<Duration> longest;      // of one fault
};

[[nodiscard]] FuzzLimits read_fuzz_limits(Reader fuzz, std::uint32_t nodes);

}  // namespace lockstep::sim
