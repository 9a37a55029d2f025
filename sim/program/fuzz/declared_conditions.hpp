// The coverage conditions that are known only once the programs of a campaign have run.
#pragma once

#include <set>
#include <string>
#include <vector>

#include "sim/program/fuzz/never_seen.hpp"

namespace lockstep::sim {

void declare_conditions(const std::set<std::string>& conditions, NeverSeen::OfRun& run);
[[nodiscard]] std::vector<std::string> declared_conditions(const NeverSeen& runs);
// Counts them, and names those that no run has met. Empty if there are none.
[[nodiscard]] std::string declared_conditions_text(const NeverSeen& runs);

}  // namespace lockstep::sim
