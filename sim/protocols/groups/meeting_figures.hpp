// Counts the meetings that were booked and refused, from the clients' calls in either world.
#pragma once

#include <string>
#include <utility>
#include <vector>

#include "sim/protocols/store/check/journal.hpp"
#include "sim/scenario/scenario.hpp"

namespace lockstep::sim::sharded {

// The metrics have no value if no client asked for a meeting. A meeting without a known outcome is
// neither booked nor refused.
void add_meeting_figures(const Workload& workload, const std::vector<store::Call>& calls,
                         Instant ended, std::vector<std::pair<std::string, double>>& figures);

}  // namespace lockstep::sim::sharded
