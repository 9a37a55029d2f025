// All checks of what the store's clients saw, as both worlds call them at the end of a run.
#pragma once

#include <cstdint>
#include <vector>

#include "sim/protocols/store/check/findings.hpp"
#include "sim/protocols/store/check/journal.hpp"
#include "sim/world/outcome.hpp"

namespace lockstep::sim::store {

struct Ending {
  Instant now;
  Instant calm_since;  // the last fault
  std::uint64_t search_steps = RunOptions().search_steps;
};

// `history`: the operations, of which those on registers must be linearizable. A search that gives
// up makes the outcome undecided.
[[nodiscard]] Findings judge_calls(const Scenario& scenario, const Journal& journal,
                                   const std::vector<HistoryOperation>& history,
                                   const Ending& ending, Outcome& outcome);

// Those that the format lists.
void add_call_figures(const Journal& journal, const Findings& findings,
                      std::vector<std::pair<std::string, double>>& figures);

}  // namespace lockstep::sim::store
