// Says which of the rules on exits and restarts a run has exercised, and which exits were excused.
#pragma once

#include <deque>

#include "sim/hosted/programs/server.hpp"
#include "sim/world/outcome.hpp"

namespace lockstep::sim::programs {

// Corrects the entries of these rules in `outcome.checks`, and adds remarks. `has_ended_faults`
// says whether the run got as far as the end of its faults.
void list_server_checks(const std::deque<Server>& servers, const Settings& settings,
                        bool has_ended_faults, Outcome& outcome);

}  // namespace lockstep::sim::programs
