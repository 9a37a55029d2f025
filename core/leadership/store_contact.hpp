// StoreContact: tells whether this member can write to the store, as the elected leader must.
//
// The election sees neither the store's links nor its records. An elected member could therefore
// keep its lease although it does not reach the store's leader, or its disk hangs on a record of
// the store. Such a member is hindered: its driver reports writes that do not end to the election,
// which then passes the leadership on (core/advanced_bully/disk.cpp).
//
// An elected member that does not lead the store asks the store's leader for a read index now and
// then. If no answer comes, it goes on asking until one does. No other member asks.
#pragma once

#include <optional>

#include "core/advanced_bully/config.hpp"
#include "core/base/machine.hpp"
#include "core/raft/raft.hpp"

namespace lockstep::leadership {

struct StoreView {
  NodeId self;
  NodeId leader;  // nobody: none is known
  raft::LogIndex durable, last;
  bool is_elected = false;  // and guarded values are in the store
};

// `may_act`: of the election.
[[nodiscard]] StoreView view_of(const raft::Raft& store, bool may_act);

// What the election is told: its disk latency is endless for a hindered member, and otherwise 0,
// because the election measures its own writes.
[[nodiscard]] Vitals for_election(Vitals measured, bool is_hindered);

class StoreContact {
 public:
  StoreContact(const raft::Config& store, const advanced_bully::Config& election);

  // Call it whenever a machine may have changed. True: send kv::AskReadIndex to the leader now.
  [[nodiscard]] bool look(Instant now, const StoreView& store);
  // The store's leader has answered with kv::ReadReady.
  void answered(Instant now);

  [[nodiscard]] bool is_hindered() const { return is_stalled_ || is_cut_off_; }
  [[nodiscard]] Duration timeout() const { return timeout_; }

  friend bool operator==(const StoreContact&, const StoreContact&) = default;

 private:
  void look_at_disk(Instant now, const StoreView& store);

  Duration timeout_;
  // Without a real quorum, a minority is meant to have a leader although the store has none there.
  bool needs_store_;
  raft::LogIndex durable_;
  std::optional<Instant> waits_since_;  // for the entry after that one
  Instant confirmed_, asked_;
  bool is_stalled_ = false, is_cut_off_ = false;
};

}  // namespace lockstep::leadership
