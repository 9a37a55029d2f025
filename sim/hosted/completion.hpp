// Adds what only a hosted protocol's own checkers know to the outcome of a run.
#pragma once

#include "sim/world/outcome.hpp"

namespace lockstep::hosted {

struct Run;

// `is_directed`: a search or a schedule chose the steps.
void complete_outcome(Run& run, bool is_directed, sim::Outcome& outcome);

}  // namespace lockstep::hosted
