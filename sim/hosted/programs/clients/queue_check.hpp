// Compares what was dequeued with what was enqueued. Each key is a queue. No order of the messages
// is assumed.
#pragma once

#include <cstddef>
#include <map>
#include <span>
#include <string>
#include <vector>

#include "sim/check/history.hpp"

namespace lockstep::sim::programs {

// The pointers lead into the history.
struct QueueFindings {
  // The acknowledged messages of one queue that no dequeue has returned.
  struct Missing {
    std::vector<const HistoryOperation*> enqueues;
    // A dequeue of unknown outcome that names no message may have removed any one of them.
    std::size_t blind_dequeues = 0, blind_final_dequeues = 0;

    [[nodiscard]] bool is_explained_by_workload() const {
      return enqueues.size() <= blind_dequeues;
    }
    [[nodiscard]] bool is_loss() const {
      return enqueues.size() > blind_dequeues + blind_final_dequeues;
    }
  };
  std::map<std::string, Missing> missing;  // by key

  const HistoryOperation* unwritten = nullptr;  // the first dequeue that no enqueue explains
  const HistoryOperation* duplicate = nullptr;  // the first of `duplicates`
  std::size_t acknowledged = 0;                 // enqueues before the drain
  std::size_t deliveries = 0;                   // successful dequeues of a message
  std::size_t duplicates = 0;                   // deliveries beyond one for each enqueue
};

// The final drain begins at the position `drain`. A dequeue has its message in `found`, perhaps
// also if its outcome is unknown. The operations have `invoked_order` and `returned_order`.
[[nodiscard]] QueueFindings check_queue(std::span<const HistoryOperation> history,
                                        std::size_t drain);

}  // namespace lockstep::sim::programs
