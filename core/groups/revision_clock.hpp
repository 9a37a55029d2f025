// The revision clock orders the writes of all groups: a write that finished before another one
// began has the lower revision. It is a counter at the leader of the map group and does not depend
// on time.
//
// Two rules give that order. A write gets a revision above a reading that was requested after the
// write arrived, and an answer leaves its node only when the clock has reached the answer's
// revision. A reading also advances the clock past the revisions of its writes, so answers rarely
// wait.
#pragma once

#include <cstdint>
#include <deque>
#include <map>
#include <optional>
#include <set>
#include <utility>
#include <vector>

#include "core/groups/replica.hpp"
#include "core/groups/router.hpp"

namespace lockstep::groups {

// The counter. `map` is this node's replica of the map group, and must know all committed entries.
class RevisionClock {
 public:
  // Whether the caller's term proves that `map` still led when the tick was made, which saves a
  // round of ReadIndex.
  [[nodiscard]] static bool is_confirmed(const Replica& map, const Tick& tick);

  // Ticked, or Later until enough revisions are reserved. `asked.base` is the tick's floor.
  // REQUIRES: the leadership is confirmed, or the caller confirms it before it uses the answer.
  [[nodiscard]] Outcome advance(const Replica& map, Ticked asked);
  // The entry to propose if the reserved revisions are running out.
  [[nodiscard]] std::optional<ReserveRevisions> reservation(const Replica& map);

  friend bool operator==(const RevisionClock&, const RevisionClock&) = default;

 private:
  void enter_term(const Replica& map);

  raft::Term term_;
  kv::Revision value_;
};

// The writes and answers of one node that wait for the clock. One reading serves all of them.
class ClockQueue {
 public:
  struct Write {
    NodeId from;
    Ask ask;
    kv::Revision floor = {};
    friend bool operator==(const Write&, const Write&) = default;
  };
  using Answer = std::pair<NodeId, Told>;
  struct Released {
    std::vector<Write> writes;  // in the order of arrival
    std::vector<Answer> answers;
  };

  // A further reading is requested when the latest one has been outstanding for `overlap`.
  explicit ClockQueue(Duration overlap) : overlap_(overlap) {}

  [[nodiscard]] bool has_reached(kv::Revision revision) const { return revision <= reached_; }
  // Makes the clock catch up with a group.
  void require(kv::Revision revision);
  void add_write(NodeId from, const Ask& ask);
  void add_answer(kv::Revision revision, Answer answer);

  [[nodiscard]] bool is_tick_due(Instant now) const;
  // `map` is null if this node has no replica of the map group.
  void send_tick(Instant now, const Replica* map, Router& router, Router::Out& out);
  // The two halves of send_tick(), for a caller that reads the clock in another way.
  [[nodiscard]] Tick next_tick(const Replica* map) const;
  void add_tick(Instant now, Ticket ticket);
  [[nodiscard]] bool awaits(Ticket ticket) const { return ticks_.contains(ticket); }
  // Without a reading, what waited for the tick is dropped, and the callers ask again.
  // REQUIRES: awaits(ticket).
  [[nodiscard]] Released end_tick(Ticket ticket, const std::optional<Outcome>& outcome);

  friend bool operator==(const ClockQueue&, const ClockQueue&) = default;

 private:
  struct SentTick {
    Instant at;
    std::uint64_t arrived = 0;  // writes before it
    kv::Revision floor;
    friend bool operator==(const SentTick&, const SentTick&) = default;
  };

  Duration overlap_;
  std::deque<Write> writes_;
  std::set<Replica::Asker> writers_;  // of writes_
  std::uint64_t arrived_ = 0;         // all writes so far
  std::multimap<kv::Revision, Answer> answers_;
  std::map<Ticket, SentTick> ticks_;
  kv::Revision required_, reached_;
};

}  // namespace lockstep::groups
