// What share of what clients asked for they were given, by number and by time.
//
// By time, an operation stands for the time from its request to the same client's next one, or to
// the end of the run: a client that waits for answers asks seldom while nobody gives any, and its
// few failures weigh what they took. An operation that is overdue at the end has not succeeded.
// Other pending operations are left out.
#pragma once

#include <optional>
#include <vector>

#include "sim/check/history.hpp"

namespace lockstep::sim {

class OverdueOperations;

struct Served {
  double operations = 0;  // those that ended ok, of all that ended or are overdue; NaN: none
  double time = 0;        // the time they stand for; NaN: none
};

// `history` in the order of the requests. If the run ends in an outage that began at `down_since`,
// no earlier success stands for the time after that.
[[nodiscard]] Served served_share(const std::vector<HistoryOperation>& history, Instant ended,
                                  const OverdueOperations& overdue,
                                  std::optional<Instant> down_since);
// For the default `workload.attempt_timeout`.
[[nodiscard]] Served served_share(const std::vector<HistoryOperation>& history, Instant ended);

}  // namespace lockstep::sim
