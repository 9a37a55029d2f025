// Checks the faults of a scenario against the keys of `config` that they need.
#pragma once

#include "sim/hosted/programs/settings.hpp"

namespace lockstep::sim::programs {

// Throws ScenarioError for an upgrade or a task that no node has.
void check_server_faults(const Value& top, const Scenario& scenario, const Settings& settings);

// Refuses the faults and other keys that do not apply to servers. Throws ScenarioError.
void refuse_unsupported(Reader& top, const Scenario& scenario);

}  // namespace lockstep::sim::programs
