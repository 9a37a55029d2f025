// Livelocks: fair cycles of states on which a liveness condition does not come true, or does not
// stay true.
//
// A search stores no transitions. To find cycles, this file tries the moves of the stored states
// again. Faults and requests are counted in the state, so no cycle contains one.
#pragma once

#include "sim/search/explore/explore.hpp"
#include "sim/search/explore/schedule.hpp"
#include "sim/search/explore/state_set.hpp"

namespace lockstep::sim::explore {

// The conditions to judge on cycles. None without `check_end`.
[[nodiscard]] std::vector<std::string> liveness_rules(const Scenario& scenario,
                                                      const CheckedRules& rules);

// True for `eventually`. The liveness of a ready-made check is false whenever new work is pending.
[[nodiscard]] bool must_stay_true(const Scenario& scenario, const std::string& rule);

struct Livelock {
  Violation violation;
  StateRef entry = no_state;
  std::vector<Move> cycle;  // from that state back to it
};

struct FoundCycles {
  std::vector<Livelock> livelocks;  // at most one for each rule
  CycleCoverage coverage;
};

// Looks among the `expanded` states, and prefers the earlier ones. Gives up once `stopped()` is
// true. REQUIRES: no other thread uses the model.
[[nodiscard]] FoundCycles find_cycles(Model& model, const StateSet& states,
                                      const std::vector<StateRef>& expanded,
                                      const std::function<bool()>& stopped);

// Whether a timer has used up its firings in some state, although it was pending.
[[nodiscard]] bool has_exhausted_timer(const NodeGraph& nodes);

// Judges the cycle of a schedule, independently of the search. Sets the obstacle if the cycle is
// not closed or not fair. REQUIRES: followed.repeats, and the model has checkers.
[[nodiscard]] std::vector<Violation> judge_cycle(Model& model, Followed& followed);

}  // namespace lockstep::sim::explore
