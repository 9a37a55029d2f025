// ReadBarrier: when a follower may answer reads from its own state (Ongaro's dissertation, section
// 6.4).
//
// A read takes a ticket. It passes once the state has applied an index that a leader named
// (AskReadIndex) to a question which left after the ticket was taken: so it is linearizable. One
// question serves all reads that came while the one before was out. Answers may be lost, late or
// double.
#pragma once

#include <deque>
#include <optional>
#include <utility>

#include "core/base/strong.hpp"
#include "core/base/time.hpp"
#include "core/raft/types.hpp"

namespace lockstep::kv {

using Ticket = Strong<struct TicketTag>;

class ReadBarrier {
 public:
  // Tickets follow `last`. Where an answer may outlive a restart, each start draws another.
  explicit ReadBarrier(Duration ask_again, Ticket last = {})
      : ask_again_(ask_again), last_(last), asked_(last), answered_(last), passed_(last) {}

  Ticket take() { return ++last_; }
  // Ask the leader now, for the tickets up to this one; nothing: no question is due.
  [[nodiscard]] std::optional<Ticket> question(Instant now);
  void answer(Ticket question, raft::LogIndex index);
  // Up to which ticket reads may be answered, or were given up.
  [[nodiscard]] Ticket passed(raft::LogIndex applied);
  // Nobody waits with a ticket up to this one any more.
  void give_up(Ticket upto);

  friend bool operator==(const ReadBarrier&, const ReadBarrier&) = default;

 private:
  Duration ask_again_;
  Ticket last_, asked_, answered_, passed_;
  Instant asked_at_;
  std::deque<std::pair<Ticket, raft::LogIndex>> answers_;  // tickets ascend
};

}  // namespace lockstep::kv
