// Which of the operations that are pending at the end of a run count as unanswered.
//
// A healthy run ends with a few operations on their way, and they say nothing. An operation is
// overdue if it has waited for unusually long, or if its client has just waited in vain.
#pragma once

#include <cstdint>
#include <set>
#include <string>
#include <vector>

#include "sim/check/history.hpp"

namespace lockstep::sim {

struct Outcome;

// A client that abandons an operation gives a reason.
[[nodiscard]] inline bool is_pending(const HistoryOperation& operation) {
  return operation.outcome == HistoryOperation::Outcome::unknown && operation.reason.empty();
}

class OverdueOperations {
 public:
  // If the run ends in an outage, every pending operation is overdue.
  OverdueOperations(const std::vector<HistoryOperation>& history, Instant ended,
                    Duration attempt_timeout, bool ends_in_outage = false);

  [[nodiscard]] bool contains(const HistoryOperation& operation) const {
    return is_pending(operation) && operation.invoked <= ended_ &&
           (ends_in_outage_ || ended_ - operation.invoked > patience_ ||
            unserved_.contains(operation.client));
  }
  // A longer wait is unusual: twice the slowest success, or less if all clients wait in vain.
  [[nodiscard]] Duration patience() const { return patience_; }

 private:
  Instant ended_;
  Duration patience_;
  bool ends_in_outage_;
  std::set<NodeId> unserved_;  // clients whose latest finished operation timed out
};

// The latencies of successful operations, and the waits of overdue ones, which rank above them.
class Latencies {
 public:
  Latencies(std::vector<std::int64_t> successes_ns, std::vector<std::int64_t> overdue_ns);

  // Each adds a figure, which has no value without a success. It is a lower bound if it depends on
  // the wait of an overdue operation. REQUIRES: q >= 0.5.
  void add_quantile(const char* name, double q, Outcome& outcome) const;
  void add_mean(const char* name, Outcome& outcome) const;

 private:
  std::vector<std::int64_t> samples_;  // sorted from the median on
  std::size_t successes_;
};

}  // namespace lockstep::sim
