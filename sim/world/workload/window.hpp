// Throughput and latency in the measured window, which follows the workload's warm-up.
#pragma once

#include <string>
#include <utility>
#include <vector>

#include "sim/check/history.hpp"
#include "sim/scenario/scenario.hpp"

namespace lockstep::sim {

// Adds the metrics of window_figures(), or nothing if the workload has no window. The window
// includes its start and excludes its end, and it is cut off at `ended`. An operation belongs to
// the window if it finishes in the window, so no result depends on the time after the window.
void add_window_figures(const Workload& workload, const std::vector<HistoryOperation>& history,
                        Instant ended, std::vector<std::pair<std::string, double>>& figures);

}  // namespace lockstep::sim
