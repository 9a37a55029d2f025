// Tells the user when a run went without some of the faults that its scenario has.
#pragma once

#include "sim/scenario/scenario.hpp"
#include "sim/world/outcome.hpp"

namespace lockstep::sim {

// Adds a note for each kind of fault, and each kind of a traitor's behaviour, that had no effect.
// An outcome counts the hits by kind, so a fault that hits several times can hide an idle one of
// its kind. REQUIRES: the outcome lists the faults that struck, and is not concluded yet.
void note_idle_faults(const Scenario& scenario, Outcome& outcome);

}  // namespace lockstep::sim
