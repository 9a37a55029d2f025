// Whether the election, the store and the messages have one leader, by what the members say.
#pragma once

#include <string>
#include <vector>

#include "node/cmd/lockstepctl/cluster.hpp"

namespace lockstep::ctl {

// Both are empty where no member tells its `leaders`.
struct Leadership {
  std::string agreed;                      // who leads what, if all is as it is configured
  std::vector<std::string> disagreements;  // otherwise a sentence for each view
};
[[nodiscard]] Leadership leadership_of(const std::vector<Status>& members);

}  // namespace lockstep::ctl
