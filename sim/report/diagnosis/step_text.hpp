// A step in one line: its event, a bar, and what the node made of it.
#pragma once

#include <string>
#include <vector>

#include "sim/report/diagnosis/explanation.hpp"
#include "sim/report/diagnosis/step_context.hpp"
#include "sim/report/diagnosis/trace_index.hpp"

namespace lockstep::sim::diagnosis {

// `steps` are one step, a client's request and its receipt, or one node's receipts of one message
// from several senders. A step that `is_collected` belongs to a quorum, even if it shows no effect.
[[nodiscard]] std::string steps_text(const std::vector<const LinkedStep*>& steps,
                                     const RunContext& context, const ExplainedViolation& found,
                                     bool is_collected);

// As in " (duplicate, sent at 0.003 s)"; empty for a message that arrived once and in time.
[[nodiscard]] std::string delivery_text(const LinkedStep& step, const StepContext& context);

// With the write that the crash interrupted, and the fields that differ after the restart.
[[nodiscard]] std::string crash_text(const NodeCrash& crash);

// "n1 n2 n4". Of many nodes, the first few and the number of the others.
[[nodiscard]] std::string names_text(const std::vector<NodeId>& nodes);

}  // namespace lockstep::sim::diagnosis
