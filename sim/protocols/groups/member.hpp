// Member: a groups::Node and, if the scenario has `setup.system`, a replica of the system group,
// joined by core/groups/system_group.hpp and lease_expiry.hpp as a real node joins them.
//
// The system group's messages and records travel in the Node's alphabet, so that the simulator is
// instantiated only once. Three requests have a special meaning: ClusterLevel raises the cluster's
// level, and LeaveGroup of the system group shards a plain cluster. A Roster asks the system group
// for those voters or, if it has a number, consents to that step of the change.
#pragma once

#include <deque>
#include <map>
#include <optional>

#include "core/base/record_shares.hpp"
#include "core/groups/lease_expiry.hpp"
#include "sim/protocols/groups/plan.hpp"

namespace lockstep::sim::sharded {

class Member : public groups::Node {
 public:
  Member(NodeId self, const Plan& plan, std::uint64_t seed);

  void step(Instant now, const Event<Alphabet>& event, Out& out);

  [[nodiscard]] const kv::Replica* system() const { return system_ ? &*system_ : nullptr; }
  // A log that is shared with the system group is kept whole.
  [[nodiscard]] RecordSeq released() const { return system_ ? RecordSeq{} : Node::released(); }

  friend bool operator==(const Member&, const Member&) = default;

 private:
  struct Step {
    Instant now;
    Out& out;
    std::deque<groups::Message> to_itself = {};
  };

  void boot(Step& step, const std::vector<groups::Record>& records);
  void deliver(Step& step, NodeId from, const groups::Message& message);
  void route(Step& step, const Requested<groups::Request>& asked);
  void forward(Step& step, RequestId id, groups::Call call);
  void serve_system(Step& step, NodeId from, const groups::Ask& ask);
  void answer_asker(Step& step, const Answer<kv::Reply>& answer);
  void wake(Step& step);
  void expire_leases(Step& step);
  void step_groups(Step& step, const Event<Alphabet>& event);
  void step_system(Step& step, const Event<kv::Replica::Alphabet>& event);
  void post(Step& step, NodeId to, groups::Message message) const;
  void set_alarm(Step& step);
  [[nodiscard]] bool is_plain() const;

  NodeId id_;
  groups::Config settings_;
  std::optional<SystemSetup> setup_;
  std::uint64_t system_seed_;
  std::optional<kv::Replica> system_;
  RecordShares shares_;
  groups::Alarms system_alarms_;
  std::optional<SetTimer<groups::Timer>> groups_alarm_;
  std::optional<Instant> wakes_at_;
  TimerEpoch wake_epoch_;

  groups::LeaseExpiry expiry_;
  Instant expires_next_;
  std::uint64_t last_number_;  // of its own requests and tickets
  std::map<RequestId, groups::EndLease> deletions_;
  std::map<groups::Ticket, RequestId> forwarded_;
  std::map<RequestId, std::pair<NodeId, groups::Ask>> askers_;
};

}  // namespace lockstep::sim::sharded
