// Byzantine nodes in a search, and the invariants on what the honest nodes decide.
#pragma once

#include "sim/search/explore/node_graph.hpp"

namespace lockstep::sim::explore {

// Tells the checkers that the nodes in `explore.traitors` are faulty.
void corrupt_traitors(const Scenario& scenario, DirectedWorld& world);
// The Received event, signed with the traitors' keys where the protocol uses signatures.
[[nodiscard]] std::string forged_event(const Scenario& scenario,
                                       const Exploration::Forgery& forgery);

// Adds agreement, integrity, validity and progress, if the protocol declares its decisions.
[[nodiscard]] std::unique_ptr<Checker> with_decisions(std::unique_ptr<Checker> checker,
                                                      const Scenario& scenario,
                                                      DirectedWorld& world);
// Checks progress at the end of a replay.
void check_progress(const Scenario& scenario, DirectedWorld& world);

// Whether a node has reported a decision, in the run so far or in a step that the search took.
[[nodiscard]] bool saw_decision(const Scenario& scenario, DirectedWorld& world,
                                const NodeGraph& nodes);

}  // namespace lockstep::sim::explore
