// Enters what the checks of a queue or of a log have found into the outcome of a run.
#pragma once

#include <vector>

#include "sim/hosted/programs/clients/history_checks.hpp"

namespace lockstep::sim::programs {

// REQUIRES: the keys hold messages, and `outcome.checks` already says whether the final reads are
// complete.
void judge_messages(const ClientContext& context, const ClientHistory& history,
                    std::vector<Violation>& violations, Outcome& outcome);

}  // namespace lockstep::sim::programs
