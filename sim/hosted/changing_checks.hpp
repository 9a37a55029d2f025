// Makes sure that a check's changes to the nodes hide no violation.
//
// A check in Python or Go gets the nodes' own objects. In a sample of the steps, the library looks
// whether a check has changed one. Many changes are harmless, such as filling a cache, so a run
// with changes is repeated while the library undoes them. Only a violation in that repetition is an
// error. See docs/reference/shared_state.md.
#pragma once

#include <vector>

#include "sim/hosted/definition.hpp"
#include "sim/world/outcome.hpp"

namespace lockstep::hosted {

struct GuardedRun {
  sim::Outcome outcome;
  std::vector<NodeChange> changes;
};

using GuardedRunner = GuardedRun (*)(const sim::Scenario&, sim::Fabric&, const sim::RunOptions&,
                                     const CheckGuard&);

[[nodiscard]] sim::Outcome run_with_guarded_checks(const sim::Scenario& scenario,
                                                   sim::Fabric& fabric,
                                                   const sim::RunOptions& options,
                                                   GuardedRunner run);

void add_change_remarks(const std::vector<NodeChange>& changes, sim::Remarks& remarks);

}  // namespace lockstep::hosted
