// TickClock: measures the time that the next Tick will add to the log's clock.
//
// Every replica measures, so that a new leader continues the count of its predecessor. A replica
// starts from zero when it proposes a tick, or when it applies another leader's tick. That moment
// is never before the tick's proposal, so no time is counted twice and no lease ends early.
//
// Clients cannot renew their leases without a leader, so such a time is mostly left out.
#pragma once

#include <algorithm>

#include "core/base/checkpoint_access.hpp"
#include "core/base/time.hpp"
#include "core/raft/types.hpp"

namespace lockstep::kv {

class TickClock {
 public:
  // The latest term in which this replica could propose ticks, and its latest tick in that term.
  [[nodiscard]] raft::Term term() const { return term_; }
  [[nodiscard]] raft::LogIndex index() const { return index_; }
  [[nodiscard]] Duration elapsed() const { return counted_until_ - since_; }

  void reset(Instant now) { since_ = counted_until_ = now; }
  // There is a leader now. At most two heartbeat intervals of the preceding silence count.
  void follow(Instant now, Duration heartbeat) {
    since_ = since_ + std::max(now - counted_until_ - heartbeat * 2, Duration{});
    counted_until_ = now;
  }
  // REQUIRES: this replica leads the term, and has applied all entries of earlier terms.
  void lead(Instant now, raft::Term term, Duration heartbeat) {
    if (term_ != term) {
      follow(now, heartbeat);
      term_ = term;
      index_ = {};
    }
    counted_until_ = now;
  }
  void proposed(Instant now, raft::LogIndex index) {
    reset(now);
    index_ = index;
  }

  friend bool operator==(const TickClock&, const TickClock&) = default;

 private:
  friend CheckpointAccess;

  raft::Term term_;
  Instant since_;
  raft::LogIndex index_;
  Instant counted_until_;
};

}  // namespace lockstep::kv
