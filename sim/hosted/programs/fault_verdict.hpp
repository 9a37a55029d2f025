// What damaged disks and tasks mean for the verdict of a run.
#pragma once

#include <deque>
#include <vector>

#include "sim/hosted/programs/server.hpp"

namespace lockstep::sim::programs {

// Removes those violations in the clients' history that a correct server may also show after the
// run's damage, and makes the run undecided in their place.
void excuse_damage(const std::deque<Server>& servers, const Scenario& scenario,
                   std::vector<Violation>& violations, Outcome& outcome);

// Adds the remarks on the faults, and lists the tasks as checks.
void report_server_faults(const std::deque<Server>& servers, Outcome& outcome);

}  // namespace lockstep::sim::programs
