// Accounts for the messages of a simulated run: each was delivered, was lost for a named reason, or
// is still pending for a named reason. Anything else is a bug in the simulator.
#pragma once

#include <cstdint>
#include <string>

namespace lockstep::sim {

struct LostMessages {
  std::uint64_t loss = 0;  // by chance
  std::uint64_t cut = 0;
  std::uint64_t corrupt = 0;
  std::uint64_t receiver_down = 0;
  std::uint64_t disk_full = 0;
};

struct PendingMessages {
  std::uint64_t not_due = 0;
  std::uint64_t clogged = 0;
  std::uint64_t receiver_paused = 0;
  std::uint64_t fifo = 0;  // waiting for an earlier message on the same link
};

struct MessageAccount {
  std::uint64_t sent = 0, duplicated = 0, delivered = 0;
  std::uint64_t refused = 0;  // requests that a node with a full disk answered without a step
  LostMessages lost = {};
  PendingMessages pending = {};
  std::uint64_t overdue = 0;  // due within the run, but left on the agenda

  // Describes the messages that are not accounted for; empty if there are none.
  [[nodiscard]] std::string discrepancy() const;
};

}  // namespace lockstep::sim
