// Throughput and latency in the measured window, which follows the workload's warm-up.
#pragma once

#include <string>
#include <utility>
#include <vector>

#include "sim/check/history.hpp"
#include "sim/scenario/scenario.hpp"
#include "sim/world/overdue.hpp"

namespace lockstep::sim {

// Adds the metrics of window_figures(), or nothing if the workload has no window. The window
// includes its start and excludes its end, and it is cut off at `ended`. An operation belongs to
// the window if it finishes in the window, or if it was overdue at the window's end and has never
// finished.
void add_window_figures(const Workload& workload, const std::vector<HistoryOperation>& history,
                        Instant ended, const OverdueOperations& overdue, Outcome& outcome);
// The same without the list of lower bounds.
void add_window_figures(const Workload& workload, const std::vector<HistoryOperation>& history,
                        Instant ended, std::vector<std::pair<std::string, double>>& figures);

}  // namespace lockstep::sim
