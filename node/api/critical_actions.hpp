// CriticalActions: writes under a fencing token, each in this member's audit trail.
//
// That one has begun is durable there before it goes to the store, so a crash leaves no action
// without a trace; how it ended follows.
#pragma once

#include <deque>
#include <functional>
#include <utility>

#include "core/audit/event.hpp"
#include "core/kv/client_types.hpp"

namespace lockstep::node {

class Election;

// A write under a token of the election. Those of locks are clients' own affair.
[[nodiscard]] bool is_critical(const kv::Operation& operation);

class CriticalActions {
 public:
  using Ended = std::function<void(const kv::ClientReply&)>;
  // Sends it to the store, and tells how that ended, once.
  using Attempt = std::function<void(kv::Operation, Ended)>;

  // Null: this member runs no election, and keeps no trail.
  explicit CriticalActions(Election* election) : election_(election) {}

  // False, and nothing is done: the trail takes no event now. REQUIRES: is_critical().
  [[nodiscard]] bool begin(kv::Operation operation, Attempt attempt);
  void end_of_burst();

 private:
  Election* election_;
  std::deque<std::pair<audit::Sequence, std::function<void()>>> unwritten_;
};

}  // namespace lockstep::node
