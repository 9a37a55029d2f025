// What a trace shows around a violation for which the check names no step or value.
#pragma once

#include <string>

#include "sim/report/diagnosis/explanation.hpp"
#include "sim/report/diagnosis/trace_index.hpp"

namespace lockstep::sim::diagnosis {

// The messages that were lost, if no later one of the same type followed on the same link. Empty if
// a step failed the check, or if the trace has a gap.
[[nodiscard]] std::string lost_messages_text(const TraceIndex& trace,
                                             const ExplainedViolation& found);

// The nodes' states when an author's check failed. Of long states, only the fields that differ
// between nodes. Empty if the check names notices, or if the trace has a gap.
[[nodiscard]] std::string states_text(const TraceIndex& trace, const ExplainedViolation& found);

// The latest notices before an author's check failed, since it may read those instead of states.
// Empty in the same cases.
[[nodiscard]] std::string notices_text(const TraceIndex& trace, const ExplainedViolation& found);

}  // namespace lockstep::sim::diagnosis
