// Ranks the steps that could have led to a violation, so that a short screen shows the best ones.
// A step ranks high if it is near a marked step, if no similar step is nearer, and if it is
// unusual: it acts on a late message, lowers a number, or loses a value that the violation names.
#pragma once

#include <vector>

#include "sim/report/diagnosis/explanation.hpp"
#include "sim/report/diagnosis/step_context.hpp"
#include "sim/report/diagnosis/trace_index.hpp"

namespace lockstep::sim::diagnosis {

// A step, followed by the earlier messages of the quorum that it completes. They are shown together
// or not at all.
using StepGroup = std::vector<const LinkedStep*>;

// The best first. It begins with the operations of a short run, the quorums of the marked steps and
// the lies.
[[nodiscard]] std::vector<StepGroup> likely_causes(const TraceIndex& trace,
                                                   const RunContext& context,
                                                   const ExplainedViolation& found);

}  // namespace lockstep::sim::diagnosis
