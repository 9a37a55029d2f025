// What damaged disks and tasks mean for the verdict of a run.
#pragma once

#include <deque>
#include <optional>
#include <vector>

#include "sim/hosted/programs/server.hpp"

namespace lockstep::sim::programs {

// From then on, at least half of the nodes have lost data, so no replica may have had it.
[[nodiscard]] std::optional<Instant> start_of_data_loss(const std::deque<Server>& servers);

// Removes those violations in the clients' history that a correct server may also show after the
// run's damage, and makes the run undecided in their place. A rule that is also violated in
// `before_loss` keeps that violation.
void excuse_damage(const std::deque<Server>& servers, const Scenario& scenario,
                   const std::vector<Violation>& before_loss, std::vector<Violation>& violations,
                   Outcome& outcome);

// Adds the remarks on the faults, and lists the tasks as checks.
void report_server_faults(const std::deque<Server>& servers, Outcome& outcome);

}  // namespace lockstep::sim::programs
