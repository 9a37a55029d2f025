// Marks the operations behind a violation of a consistency model.
#pragma once

#include <vector>

#include "sim/check/named_operation.hpp"
#include "sim/report/diagnosis/explanation.hpp"
#include "sim/report/diagnosis/trace_index.hpp"

namespace lockstep::sim::diagnosis {

// Marks those of the operations that are in the trace. For a rejected result, it also marks the
// operations that the result seems to contradict, as inferred.
[[nodiscard]] std::vector<MarkedStep> conflicting_operations(const TraceIndex& trace,
                                                             const NamedOperations& named);

}  // namespace lockstep::sim::diagnosis
