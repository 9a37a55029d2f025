// Marks the steps that the message of a built-in check refers to, by matching its words with the
// notices and state changes in the trace. Without a match, nothing is marked.
#pragma once

#include <vector>

#include "sim/report/diagnosis/explanation.hpp"
#include "sim/report/diagnosis/trace_index.hpp"

namespace lockstep::sim::diagnosis {

// The step that failed the check, and the earlier step that it seems to contradict, such as the
// other decision. REQUIRES: `found.detected` is set.
[[nodiscard]] std::vector<MarkedStep> steps_around_failure(const TraceIndex& trace,
                                                           const ExplainedViolation& found);

// For a check that blames no step, such as one of liveness.
[[nodiscard]] std::vector<MarkedStep> steps_named_by(const TraceIndex& trace,
                                                     const ExplainedViolation& found);

}  // namespace lockstep::sim::diagnosis
