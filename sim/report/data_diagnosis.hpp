// The part of a page's data that explains violations; see data.hpp. Steps are given by number.
#pragma once

#include <vector>

#include "sim/report/columns.hpp"
#include "sim/report/diagnosis/explanation.hpp"
#include "sim/report/diagnosis/trace_index.hpp"
#include "sim/report/report.hpp"
#include "sim/report/rows.hpp"

namespace lockstep::sim {

[[nodiscard]] std::vector<diagnosis::ExplainedViolation> explain_report(
    const diagnosis::TraceIndex& trace, const ReportInput& input);

// "explanations", "marks" and "finalStates".
void write_explanations(Members& page, StringTable& strings, const Rows& rows,
                        const diagnosis::TraceIndex& trace,
                        const std::vector<diagnosis::ExplainedViolation>& explained);
// "crashes".
void write_crashes(Members& page, StringTable& strings, const Rows& rows,
                   const diagnosis::TraceIndex& trace);
// "requests": those that a node received in a selected line.
void write_requests(Members& page, StringTable& strings, const diagnosis::TraceIndex& trace,
                    const std::vector<bool>& selected);

}  // namespace lockstep::sim
