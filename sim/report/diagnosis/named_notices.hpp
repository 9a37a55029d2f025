// Marks the steps of a violation that an author's check or a scenario's assertion has found.
// Nothing is inferred.
#pragma once

#include "sim/report/diagnosis/explanation.hpp"
#include "sim/report/diagnosis/trace_index.hpp"

namespace lockstep::sim::diagnosis {

// Marks the step that failed the check and the steps that emitted the named notices, and notes what
// is missing.
void mark_named_notices(const TraceIndex& trace, ExplainedViolation& found);

}  // namespace lockstep::sim::diagnosis
