// The trace of a run up to the debugger's position, and its latest steps as data for the diagram.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "sim/scenario/document.hpp"
#include "sim/world/outcome.hpp"

namespace lockstep::sim::debugger {

// Of a long run, it keeps the latest steps, and before them only faults, violations, changes of
// role and the last step of each node, which inherits the facts of those that are dropped.
class TraceWindow {
 public:
  TraceWindow();

  void add(TraceLine&& line);
  [[nodiscard]] const std::vector<TraceLine>& lines() const { return lines_; }

  // For each node: its name, role, term, commit index and state, and what its latest step changed.
  [[nodiscard]] Json nodes(std::uint32_t count) const;
  // The report's data (sim/report/data.hpp) for the latest steps.
  [[nodiscard]] std::string diagram(const Scenario& scenario, const Outcome& outcome) const;

 private:
  void thin_out();

  std::vector<TraceLine> lines_;
  std::size_t thinned_ = 0;  // lines at the front that thin_out() has kept
};

}  // namespace lockstep::sim::debugger
