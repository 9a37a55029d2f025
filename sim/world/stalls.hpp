// Finds the periods after the last fault in which clients waited and no operation succeeded, or no
// operation of one kind. docs/reference/verdicts.md states the rules.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "sim/world/outcome.hpp"

namespace lockstep::sim {

struct Stall {
  std::string verb;  // empty: operations of every kind
  Instant from;      // when the first client began to wait
  Duration length;
  bool lasts = false;       // until the end of the run
  bool from_start = false;  // no such operation succeeded earlier either
  // False if too few operations of this kind failed to rule out bad luck or overload.
  bool is_systematic = true;

  [[nodiscard]] std::string text() const;
};

// What still affects the clients when a run ends. None of it has changed since `calm_since`.
struct FinalConditions {
  Instant calm_since, ended;
  Instant last_loss = {};      // of a message, by chance
  bool faults_remain = false;  // on links, disks, clocks or processors
  bool nodes_missing = false;  // down or paused
};

// The stalls that are longer than `limit`, among the operations that were invoked from `since` on.
// `history` is in the order of the requests.
[[nodiscard]] std::vector<Stall> find_stalls(const Scenario& scenario,
                                             const std::vector<HistoryOperation>& history,
                                             Instant since, Instant ended, Duration limit);

// With `expect.recovers_within`, a stall that nothing can explain violates "recovery". Any other
// long stall makes that check count as not judged. Call this after judge_recovery().
void judge_stalls(const Scenario& scenario, const std::vector<HistoryOperation>& history,
                  const FinalConditions& conditions, std::vector<Violation>& violations,
                  Outcome& outcome);

}  // namespace lockstep::sim
