// Replica: one group on one node, Raft below and its State above. Part of a Node, which owns the
// disk, the alarm and the connections.
//
// Promises linearizable calls, as far as their Way asks for it. Whoever waits when the leadership
// is lost is told NotLeader. A call that is asked again while its entry is in the log makes no
// second one.
#pragma once

#include <cstdint>
#include <deque>
#include <map>
#include <optional>
#include <set>
#include <utility>
#include <vector>

#include "core/groups/alphabet.hpp"
#include "core/groups/config.hpp"
#include "core/groups/state.hpp"
#include "core/raft/raft.hpp"

namespace lockstep::groups {

class Replica {
 public:
  using Asker = std::pair<NodeId, Ticket>;
  struct Out {
    raft::Raft::Out raft;  // without answers
    std::vector<std::pair<Asker, Outcome>> answers;
    bool has_errands = false;  // it leads, and has applied what may call for one (errands.hpp)
  };

  Replica(GroupId group, raft::Member self, const Config& config, std::uint64_t seed);

  void start(Instant now, const std::vector<raft::Record>& records, Out& out);
  void receive(Instant now, NodeId from, const raft::Message& message, Out& out);
  void fire(Instant now, raft::Timer timer, TimerEpoch epoch, Out& out);
  void persisted(Instant now, RecordSeq upto, Out& out);
  void disk_filled(Instant now, bool full, Out& out);
  void ask(Instant now, Asker asker, const Call& call, Out& out);
  // What comes of it shows in raft().
  void order(Instant now, const raft::Request& request, Out& out);
  // Of a snapshot that is not urgent, where Config::move_bytes_per_s sets a pace.
  // REQUIRES: raft().wants_part().
  void write_part(Instant now, std::uint64_t bytes, Out& out);

  [[nodiscard]] const raft::Raft& raft() const { return raft_; }
  [[nodiscard]] bool leads() const { return raft_.role() == raft::RoleName::leader; }
  // It leads, and has committed in its term.
  [[nodiscard]] bool knows_all_committed() const;
  // What is left to do until Raft's voters are those of the state's place, where it leads.
  [[nodiscard]] std::optional<raft::ChangeMembers> change_to_make() const;
  // After the entry at raft().commit().
  [[nodiscard]] const State& state() const { return state_; }

  friend bool operator==(const Replica&, const Replica&) = default;

 private:
  struct Write {
    raft::LogIndex index;
    Asker asker;
    friend bool operator==(const Write&, const Write&) = default;
  };

  [[nodiscard]] Outcome look(const Call& call) const;
  void propose(Instant now, Asker asker, const Call& call, Out& out);
  void answer(Asker asker, Outcome outcome, Out& out);
  void finish(Instant now, Out& out);
  void take_snapshot();
  void apply_committed(Out& out);
  void tell_waiting(const Call& call, const Outcome& outcome, Out& out);
  void answer_reads(Out& out);
  void leave_office(Out& out);
  void tend_snapshot(Instant now, Out& out);

  GroupId group_;
  SessionLimits limits_;
  std::uint64_t piece_bytes_, watch_bytes_;
  bool is_paced_;
  bool scans_ = false;  // a scan of the state was begun, and not ended
  raft::Raft raft_;
  State state_;
  std::optional<State> coming_;  // of a snapshot that is not whole yet
  raft::LogIndex applied_;

  raft::Term office_;         // in which those below were taken; 0: there are none
  std::deque<Write> writes_;  // indices ascend
  std::set<Asker> proposed_;  // of those
  std::set<std::pair<TransactionId, Asker>> waiting_;  // for a decision

  std::map<RequestId, std::pair<Asker, Call>> reads_;
  RequestId last_read_;
  std::uint64_t operations_ = 0;
};

}  // namespace lockstep::groups
