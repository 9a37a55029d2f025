// What the simulator watches in many groups: Raft's rules in each of them, and a twin of each
// group's state, which is given every entry when it is first committed. The rules of shards are
// checked on the twins, and the replicas are compared with them.
#pragma once

#include <deque>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "core/groups/node.hpp"
#include "sim/protocols/groups/client.hpp"
#include "sim/protocols/groups/ledger.hpp"
#include "sim/protocols/groups/plan.hpp"
#include "sim/protocols/groups/rules.hpp"
#include "sim/protocols/groups/system_rules.hpp"
#include "sim/protocols/groups/write_order.hpp"
#include "sim/protocols/raft/rules.hpp"
#include "sim/protocols/store/check/journal.hpp"
#include "sim/world/nodes.hpp"
#include "sim/world/outcome.hpp"
#include "sim/world/serving.hpp"
#include "sim/world/simulated.hpp"

namespace lockstep::sim::sharded {

class Watch : public PlainWatch {
 public:
  Watch(const Scenario& scenario, const Plan& plan);
  Watch(const Watch&) = delete;
  Watch& operator=(const Watch&) = delete;

  void started(Instant now, NodeId node, const std::vector<groups::Record>& durable);
  void stepped(Instant now, NodeId node, const Member& machine,
               const Event<groups::Alphabet>& event, const groups::Node::Out& effects);
  void stepped(Instant now, NodeId node, const groups::Node& machine,
               const Event<groups::Alphabet>& event, const groups::Node::Out& effects);
  void crashed(Instant now, NodeId node, const groups::Node& machine);
  void client_stepped(Instant now, NodeId client, const Client::Out& effects);
  // Every group has a leader that has committed in its term.
  [[nodiscard]] bool settled(const Cluster<Member>& cluster) const;
  [[nodiscard]] bool settled(const Cluster<groups::Node>& cluster) const;
  // The cluster serves while the newest leader of every group runs and reaches its quorum. A
  // hand-over and the first election of a new group are planned.
  [[nodiscard]] ServiceState service(const Cluster<Member>& cluster) const;
  [[nodiscard]] std::uint64_t service_changes() const { return service_changes_; }
  void complete_figures(Instant end, const ServiceTimeline& timeline, Outcome& outcome) const;
  void finished(Instant now, const Cluster<groups::Node>& cluster);
  void finished(Instant now, const Cluster<Member>& cluster);
  void judge_clients(Instant now, Instant calm_since, const std::vector<HistoryOperation>& history,
                     const RunOptions& options, Outcome& outcome);

  [[nodiscard]] std::string take_news() { return rules_.take_news(); }
  void add_witnesses(std::set<std::string>& witnesses) const;
  void add_figures(std::vector<std::pair<std::string, double>>& figures) const;
  void list_checks(CheckList& checks) const;
  void add_signs(PremiseSigns& signs) const;

 private:
  struct Seen {
    FolderId folder;
    RecordSeq durable = {};
    raft::LogIndex snapshot = {};
    raft::Term committed_in = {};
    raft::LogIndex commit = {};
    bool is_unchecked = false;  // since it read a snapshot
  };
  struct Twin {
    RaftRules rules;
    groups::State state;
    raft::LogIndex applied = {};
    FlatMap<NodeId, Seen> members = {};
    std::optional<groups::Record> founding = {};  // of a group that is created during the run
    raft::Term led_in = {};                       // the newest term with a leader
    bool is_handed_over = false;                  // by its latest leader, and has no other yet
  };
  // What one step did in one group.
  struct Deeds {
    std::vector<raft::Record> persisted;
    std::vector<std::pair<NodeId, const raft::Message*>> sent;
    raft::LogIndex committed;                     // as its notices have told so far
    std::optional<raft::LogIndex> before_change;  // and had, when its members changed
  };

  [[nodiscard]] FlatMap<GroupId, Deeds> sort_out(NodeId node, const Event<groups::Alphabet>& event,
                                                 const groups::Node::Out& effects);
  void follow_visitors(Instant now, const Event<groups::Alphabet>& event,
                       const groups::Node::Out& effects);
  void look_at(const groups::Notice& notice);
  void look_at(Instant now, NodeId node, GroupId group, const groups::Replica& replica,
               const Deeds& deeds);
  void catch_up(Instant now, GroupId group, const raft::Raft& raft);
  void compare(Instant now, NodeId node, GroupId group, const groups::Replica& replica);
  void report(GroupId group, std::vector<Violation> found);
  void take_findings();
  void add_twin(GroupId group);

  const Scenario& scenario_;
  bool has_visitors_;
  groups::SessionLimits limits_;
  std::shared_ptr<StoreModel> model_;
  std::map<GroupId, Twin> twins_;
  // Of each node: whose the records are that are not down.
  std::vector<std::deque<std::pair<GroupId, FolderId>>> waiting_;
  std::vector<RecordSeq> durable_;  // of each node
  Rules rules_;
  WriteOrder order_{rules_.findings()};
  Ledger ledger_{rules_.findings()};
  std::optional<SystemRules> system_;
  bool has_maintenance_ = false, has_health_deadline_ = false;
  std::size_t reported_ = 0;  // of its violations
  store::Journal journal_;
  std::uint64_t parcels_ = 0;
  std::uint32_t most_led_ = 0;
  std::uint64_t service_changes_ = 0, elections_ = 0;
  std::uint64_t logged_bytes_ = 0;
  std::int64_t late_changes_ = 0;  // planned for after the end of the run
};

}  // namespace lockstep::sim::sharded
