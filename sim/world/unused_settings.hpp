// Warns of settings of the performance model that have had no effect on a simulated run.
#pragma once

namespace lockstep::sim {

struct Outcome;
struct Scenario;

// These are the names in `doubled` that match no resource, and what a platform's <config> sets in
// vain.
void warn_of_unused_settings(const Scenario& scenario, Outcome& outcome);

}  // namespace lockstep::sim
