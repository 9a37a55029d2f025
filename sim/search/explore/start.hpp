// Runs a scenario up to the instant at which a search or a schedule begins.
#pragma once

#include <functional>
#include <string>

#include "sim/scenario/exploration.hpp"
#include "sim/world/directed.hpp"
#include "sim/world/outcome.hpp"

namespace lockstep::sim::explore {

using Visit = std::function<void(DirectedWorld&)>;

// The scenario's key `explore`, or the defaults.
[[nodiscard]] const Exploration& plan_of(const Scenario& scenario);

[[noreturn]] void refuse(const Scenario& scenario, const std::string& path,
                         const std::string& message);

// Throws ScenarioError if the nodes are processes, whose state a search cannot copy.
void require_copyable_nodes(const Scenario& scenario);

// Calls `visit` after the last event at `explore.from`, and then ends the run. Throws ScenarioError
// if the scenario cannot be explored.
[[nodiscard]] Outcome run_directed(const Scenario& scenario, RunOptions options,
                                   const Visit& visit);
// The same, but the run is abandoned without a verdict.
void visit_start(const Scenario& scenario, const Visit& visit);

}  // namespace lockstep::sim::explore
