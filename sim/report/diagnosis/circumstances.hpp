// What a trace shows around a violation, besides the steps that led to it.
#pragma once

#include <cstddef>
#include <string>

#include "sim/report/diagnosis/explanation.hpp"
#include "sim/report/diagnosis/trace_index.hpp"

namespace lockstep::sim::diagnosis {

// Each list has up to `most` entries, and is empty if the trace has a gap.

// The messages that were lost, if no later one of the same type followed on the same link. Empty if
// a step failed the check, or if the operations that are not linearizable are marked.
[[nodiscard]] std::string lost_messages_text(const TraceIndex& trace,
                                             const ExplainedViolation& found, std::size_t most);

// The nodes' states at the check, or at the last marked step of a check that came later. Of long
// states, only the parts that differ between nodes. Equal states are shown only for a check that
// may have read them, or one of liveness.
[[nodiscard]] std::string states_text(const TraceIndex& trace, const ExplainedViolation& found,
                                      std::size_t most);

// The latest notices before an author's check failed, since it may read those instead of states.
// Empty if the check names notices.
[[nodiscard]] std::string notices_text(const TraceIndex& trace, const ExplainedViolation& found,
                                       std::size_t most);

}  // namespace lockstep::sim::diagnosis
