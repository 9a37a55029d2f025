// Reads that wait at a leader for proof that it still leads (ReadIndex, dissertation, section 6.4).
//
// One round is out at a time. A read that arrives while it is waits for the next one: answers to a
// round that began before the read prove nothing about the time after it.
#pragma once

#include <vector>

#include "core/base/checkpoint_access.hpp"
#include "core/base/strong.hpp"
#include "core/raft/types.hpp"

namespace lockstep::raft {

class Reads {
 public:
  [[nodiscard]] ReadRound newest() const { return newest_; }
  // Of the outstanding round; answers to a later one say as much.
  [[nodiscard]] ReadRound asked_in() const { return asked_in_; }
  // A round without reads: its number tells answers to what is sent from here on from earlier ones.
  ReadRound begin_empty_round() { return ++newest_; }
  [[nodiscard]] bool outstanding() const { return !asked_.empty(); }
  [[nodiscard]] bool wants_round() const { return asked_.empty() && !waiting_.empty(); }
  [[nodiscard]] LogIndex index() const { return index_; }  // of the outstanding round

  void add(RequestId read) { waiting_.push_back(read); }
  // Every waiting read goes into a new round. REQUIRES: wants_round().
  void begin_round(LogIndex commit);
  // The reads of the outstanding round, which is over. REQUIRES: outstanding().
  [[nodiscard]] std::vector<RequestId> finish_round();
  // Every read that is still owed an answer, oldest first.
  [[nodiscard]] std::vector<RequestId> give_up();

  friend bool operator==(const Reads&, const Reads&) = default;

 private:
  friend CheckpointAccess;

  ReadRound newest_;                // unique within the leader's term
  ReadRound asked_in_;              // <= newest_
  LogIndex index_;                  // commit index when the outstanding round began
  std::vector<RequestId> asked_;    // wait for the outstanding round
  std::vector<RequestId> waiting_;  // wait for the next one
};

}  // namespace lockstep::raft
