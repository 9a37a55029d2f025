// Tells the user when a run went without some of the faults that its scenario has.
#pragma once

#include <string_view>

#include "sim/scenario/scenario.hpp"
#include "sim/world/outcome.hpp"

namespace lockstep::sim {

// Some faults can strike and still change nothing, for example on a link without messages. Returns
// the coverage condition that shows the effect of such a kind of fault, or null.
[[nodiscard]] const char* sign_of_effect(std::string_view kind);

// Adds a note for each kind of fault, and each kind of a traitor's behaviour, that had no effect.
// An outcome counts the hits by kind, so a fault that hits several times can hide an idle one of
// its kind. REQUIRES: the outcome lists the faults that struck, and is not concluded yet.
void note_idle_faults(const Scenario& scenario, Outcome& outcome);

}  // namespace lockstep::sim
