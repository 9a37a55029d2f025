// The few moments that explain a violation in a run of whole programs: the operations that
// conflict, and the faults, lost writes and exits between them. No verdict depends on them.
#pragma once

#include <string>
#include <vector>

#include "sim/check/history.hpp"
#include "sim/world/trace/program_events.hpp"

namespace lockstep::sim::diagnosis {

struct Moment {
  Instant at;
  NodeId node;  // nobody for a fault of the network
  std::string text;
  bool inferred = true;  // the check did not name it
};

// At most 26, in the order of time. `events` are those of `lines`.
[[nodiscard]] std::vector<Moment> moments_before(const Violation& violation,
                                                 const std::vector<TraceLine>& lines,
                                                 const std::vector<ProgramEvent>& events,
                                                 const std::vector<HistoryOperation>& history);

// The same as lines for a terminal. Empty if `lines` is not the trace of whole programs.
[[nodiscard]] std::string moments_text(const Violation& violation,
                                       const std::vector<TraceLine>& lines,
                                       const std::vector<HistoryOperation>& history);

}  // namespace lockstep::sim::diagnosis
