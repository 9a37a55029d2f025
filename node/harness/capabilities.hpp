// Adds the limits of one protocol in lockstepd to the general ones in sim/real/features.hpp.
#pragma once

#include <string>
#include <vector>

#include "node/harness/protocols/protocol.hpp"
#include "sim/scenario/scenario.hpp"

namespace lockstep::processes {

// Throws a ScenarioError that names the unsupported key. REQUIRES: lockstepd has the protocol.
void require_possible(const sim::Scenario& scenario);

// Returns a sentence for each difference from a simulation.
[[nodiscard]] std::vector<std::string> differences(const sim::Scenario& scenario);

// Returns the median, which is the delay of every message between two nodes.
[[nodiscard]] Duration delay_between_nodes(const sim::Latency& latency);

// Removes the assertions about metrics that are not measured. Moves each assertion about an answer
// to the client's next operation, because real operations start slightly late.
[[nodiscard]] sim::RunClaims real_claims(sim::RunClaims claims, const Protocol& protocol,
                                         const std::vector<sim::HistoryOperation>& history);

}  // namespace lockstep::processes
