// Generates the standard administration requests that a protocol declares, among the faults of a
// scenario. For any other protocol, these functions change nothing and draw nothing.
#pragma once

#include <string_view>

#include "sim/scenario/protocol_description.hpp"
#include "sim/scenario/scenario.hpp"
#include "sim/world/random_faults/draft_sketch.hpp"

namespace lockstep::hosted {

// Sometimes leaves spare nodes outside the first configuration.
void draw_initial_voters(sim::Sketch& sketch);
// Appends requests from `from` up to, but not including, `until`.
void draw_administration(sim::DraftSketch& sketch, Duration from, Duration until);
// Appends one request of this type for the node `who`, unless no argument fits it.
void draw_administration_request(sim::DraftSketch& sketch, Duration at, const std::string& type,
                                 const std::string& who);
// If the voters may not be all nodes, stops the others at `sketch.calm`.
void end_administration(sim::DraftSketch& sketch);
// `kind` is as in administration_kind().
void remove_administration(sim::Draft& draft, const Description& description,
                           std::string_view kind);

// False unless a majority of the voters is certain to run undisturbed in the end, whichever
// requests succeed. `loses_nodes` says that some node is down or cut off permanently.
[[nodiscard]] bool voters_can_recover(const sim::Scenario& scenario, bool loses_nodes);

}  // namespace lockstep::hosted
