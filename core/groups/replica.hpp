// Replica: one group on one node, Raft below and its State above. Part of a Node, which owns the
// disk, the alarm and the connections.
//
// Promises linearizable calls, as far as their Way asks for it. Whoever waits when the leadership
// is lost is told NotLeader. A call that is asked again while its entry is in the log makes no
// second one. Nor does a client's retry through another coordinator.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "core/groups/alphabet.hpp"
#include "core/groups/config.hpp"
#include "core/groups/state.hpp"
#include "core/kv/underway.hpp"
#include "core/raft/replicated_state_machine.hpp"

namespace lockstep::groups {

using Asker = std::pair<NodeId, Ticket>;

class Replica : public raft::ReplicatedStateMachine<State, Asker, std::pair<Asker, Call>> {
 public:
  using Asker = groups::Asker;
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
  // A write gets a revision above `floor`.
  void ask(Instant now, Asker asker, const Call& call, Out& out, kv::Revision floor = {});
  void reach(std::uint32_t level);  // the cluster's feature level
  void trim_feed(std::uint64_t bytes) { state_.trim_feed(bytes); }
  [[nodiscard]] Outcome answer_cut(Instant now, const Config& config, const CutCall& call);
  void expire_cut(Instant now) { state_.expire_cut(now); }
  // Takes a result that is too large for a session out of a decision, so that it is not logged. The
  // clients that wait here get the result when the decision is applied.
  void withhold_large_result(Decide& decision);
  // What comes of it shows in raft().
  void order(Instant now, const raft::Request& request, Out& out);
  // Of a snapshot that is not urgent, where Config::move_bytes_per_s sets a pace.
  // REQUIRES: raft().wants_part().
  void write_part(Instant now, std::uint64_t bytes, Out& out);

  // It leads, and has committed in its term.
  [[nodiscard]] bool knows_all_committed() const;
  // What is left to do until Raft's voters are those of the state's place, where it leads.
  [[nodiscard]] std::optional<raft::ChangeMembers> change_to_make() const;

  friend bool operator==(const Replica&, const Replica&) = default;

 private:
  [[nodiscard]] Outcome look(const Call& call) const;
  void write(Instant now, Asker asker, const Call& call, kv::Revision floor, Out& out);
  [[nodiscard]] bool is_worth_logging(const Prepare& prepare) const;
  [[nodiscard]] std::optional<raft::LogIndex> entry_of(const Call& call) const;
  [[nodiscard]] std::optional<raft::LogIndex> propose_call(Instant now, const Call& call,
                                                           kv::Revision floor, Out& out);
  void answer(Asker asker, Outcome outcome, Out& out);
  void finish(Instant now, Out& out);
  void apply(Out& out);
  void tell_waiting(const Call& call, const Outcome& outcome, Out& out);
  void answer_reads(Out& out);
  void fail_waiting_if_deposed(Out& out);
  void tend_snapshot(Instant now, Out& out);

  GroupId group_;
  SessionLimits limits_;
  std::uint64_t piece_bytes_, watch_bytes_;
  bool is_paced_;
  std::uint32_t level_;

  std::set<Asker> proposed_;                           // whose entries are not applied yet
  std::set<std::pair<TransactionId, Asker>> waiting_;  // for a decision
  std::map<TransactionId, kv::Result> withheld_;       // for those clients

  std::uint64_t operations_ = 0;
  bool packs_entries_;
  kv::Underway logged_requests_;   // that this leader has proposed and not applied yet
  std::set<std::string> locking_;  // the keys of such entries of Prepare
};

}  // namespace lockstep::groups
