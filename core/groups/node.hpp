// Node: any number of Raft groups on one log, and a coordinator in front of all groups, as a
// Machine. Its groups are those that its records name, and those whose leaders send it entries
// (placement.hpp); with none it is a coordinator alone, and keeps nothing.
//
// Promises that a step persists once for all groups, and sends each peer one parcel unless that
// would be larger than Raft lets a message be. A group that is quiet writes a snapshot when its
// records keep too much of the others' on the disk; that takes a majority of it.
//
// To a kv::Client every node is a server that leads. What is neither about certain keys
// (keys_of()) nor for a Walk is refused as malformed. While its disk is full it takes no entries.
// The capacity of a write limits the sum of the groups on any one node (admission.hpp).
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <utility>
#include <vector>

#include "core/base/compiled_once.hpp"
#include "core/groups/admission.hpp"
#include "core/groups/alarms.hpp"
#include "core/groups/change_collector.hpp"
#include "core/groups/clock_reader.hpp"
#include "core/groups/errands.hpp"
#include "core/groups/group_table.hpp"
#include "core/groups/log_shares.hpp"
#include "core/groups/replica.hpp"
#include "core/groups/revision_clock.hpp"
#include "core/groups/router.hpp"
#include "core/groups/snapshot_pace.hpp"
#include "core/groups/subscriptions.hpp"
#include "core/groups/walk.hpp"

namespace lockstep::groups {

// Whether its receiver would write more than a vote.
[[nodiscard]] bool needs_room(const raft::Message& message);

class Node {
 public:
  using Alphabet = groups::Alphabet;
  using Out = Effects<Alphabet>;

  // REQUIRES: no flaw in config.raft, nor in the records that it is started with (founding.hpp).
  Node(NodeId self, Config config, std::uint64_t seed);
  LOCKSTEP_DECLARE_SPECIAL_MEMBERS(Node);

  void step(Instant now, const Event<Alphabet>& event, Out& out);
  // The same step, but the values that a group has read are moved out of the event.
  void step_consuming(Instant now, Event<Alphabet>& event, Out& out);

  [[nodiscard]] std::vector<GroupId> groups() const;
  [[nodiscard]] const Replica* replica(GroupId group) const;  // null: it is no member
  [[nodiscard]] std::uint32_t groups_led() const;
  [[nodiscard]] std::uint32_t level() const { return config_.level; }
  [[nodiscard]] const Router& router() const { return router_; }
  [[nodiscard]] const Admission& admission() const { return admission_; }
  [[nodiscard]] RecordSeq released() const { return log_.released(); }

  friend bool operator==(const Node&, const Node&);

 private:
  struct Hosted {
    Replica replica;
    Instant heard;                    // a leader's append, or that it leads itself
    std::optional<Ticket> asks = {};  // whether it is a member, and has heard none since
    // Marks that the upkeep leaves for its next turn.
    NodeId leader = {};
    raft::LogIndex commit = {};
    std::uint64_t weight = 0;
    kv::Revision old_locks = {}, newer_locks = {};
    Instant locks_marked = {};
    Instant hands_over_from = {};
    std::uint32_t hand_overs = 0;  // to its seat, which has not kept the office since
    friend bool operator==(const Hosted&, const Hosted&) = default;
  };
  // One step, and what it gathers.
  struct Turn {
    Instant now;
    Out& out;
    FlatMap<NodeId, std::pair<Parcel, std::uint64_t>> parcels = {};  // with their bytes
    std::vector<Record> records = {};
    std::vector<Message> to_itself = {};
    std::vector<GroupId> with_errands = {};
    Router::Out routed = {};
    Replica::Out said = {};
  };
  struct Client {
    RequestId id;
    std::optional<kv::Serial> serial;  // none: an operator
    std::optional<Walk> walk = {};
    friend bool operator==(const Client&, const Client&) = default;
  };

  // node.cpp
  void start(Turn& turn, const std::vector<Record>& records);
  void receive(Turn& turn, NodeId from, const Message& message);
  void receive(Turn& turn, NodeId from, const GroupMessage& one);
  Hosted& host(Turn& turn, GroupId group, FolderId folder,
               const std::vector<raft::Record>& records);
  void persisted(Turn& turn, RecordSeq upto);
  void fill_disk(Turn& turn, bool full);
  // `floor` is set for a write that has already waited for the revision clock.
  void receive(Turn& turn, NodeId from, const Ask& ask, std::optional<kv::Revision> floor = {});
  [[nodiscard]] Admission::Context admission_context(Turn& turn, const Replica& replica);
  void pass_on(Turn& turn, NodeId from, const Ask& ask, kv::Revision above);
  void ring(Turn& turn);
  void collect(Turn& turn, GroupId group, const Replica& replica);
  void write(Turn& turn, Record record);
  void pack(Turn& turn, NodeId to, GroupMessage message) const;
  void send(Turn& turn, NodeId to, Message message) const;
  void settle(Turn& turn);
  void finish(Turn& turn);

  // node_calls.cpp
  void serve(Turn& turn, RequestId id, const Request& request);
  void ended(Turn& turn, Ticket ticket, std::optional<Outcome> outcome);
  void serve(Turn& turn, RequestId id, const kv::ClientRequest& request);
  void walk(Turn& turn, Client client);
  void answer(Turn& turn, Client client, std::optional<Outcome> outcome);
  void begin_errands(Turn& turn, GroupId group);
  void begin_errand(Turn& turn, const Duty& duty);

  // node_clock.cpp
  [[nodiscard]] bool uses_clock(GroupId group) const {
    return group != map_group && level() >= one_store_level;
  }
  bool is_taken_by_clock(Turn& turn, NodeId from, const Ask& ask, const Replica& replica);
  void send_answer(Turn& turn, NodeId to, Told told, const Replica& replica);
  [[nodiscard]] Outcome advance_clock(Turn& turn, const Replica& map, Ticked asked);
  [[nodiscard]] ClockReader::Context clock_context(Turn& turn);
  void send_tick(Turn& turn);
  void end_tick(Turn& turn, const std::optional<ClockReader::Result>& result);
  void end_tick(Turn& turn, Ticket ticket, const std::optional<Outcome>& outcome);
  void reserve_revisions(Turn& turn, const Replica& map);
  void tend_clock(Turn& turn);

  // node_watches.cpp
  void await_changes(Turn& turn, RequestId id, const AwaitChanges& request);
  void subscribe(Turn& turn, NodeId from, const Ask& ask, const Replica& replica);
  void push_changes(Turn& turn, GroupId group, const Replica& replica, bool checks_time = false);
  void send_changes(Turn& turn, GroupId group, const Replica& replica, Subscriptions::Out& out);
  void tend_watches(Turn& turn);
  void trim_feeds();

  // node_upkeep.cpp
  void keep_up(Turn& turn);
  void mark_locks(Instant now, Hosted& hosted) const;
  void spread(Turn& turn, GroupId group, Hosted& hosted);
  void mind_members(Turn& turn, GroupId group, Hosted& hosted);
  void drop(Turn& turn, Ticket asked);
  void drop(Turn& turn, GroupId group);
  void found_group(Turn& turn, const MapChanged& changed);
  void drop_deleted_groups(Turn& turn);
  void weigh_shard(Turn& turn, const ShardMap& map);
  void hand_over(Turn& turn);
  void shorten_log(Turn& turn);
  void write_part(Turn& turn);

  NodeId self_;
  Config config_;
  std::uint64_t seed_;
  GroupTable<Hosted> hosted_;
  std::set<GroupId> dropped_;          // until that is durable
  std::map<GroupId, Record> founded_;  // likewise
  Instant map_checked_;                // for deleted groups
  std::uint64_t made_ = 0;             // replicas
  bool is_full_ = false;
  std::uint64_t weight_ = 0;  // of all its groups' keys, at the latest upkeep
  LogShares log_;
  SnapshotPace pace_;
  Instant has_clients_until_;  // a while after one has asked a group here, or made it write
  Alarms alarms_;
  std::optional<Instant> upkeep_;  // with each heartbeat, where it has groups
  std::optional<Instant> alarm_;   // never later than what is due first
  TimerEpoch epoch_;

  Router router_;
  Admission admission_;
  std::map<Ticket, Client> clients_;
  std::map<Ticket, std::pair<NodeId, Told>> relayed_;  // calls made for other nodes
  std::map<Ticket, Errand> errands_;
  std::set<Duty> duties_;  // of those

  RevisionClock clock_;  // while this node leads the map group
  Ticket reserving_;     // its latest ReserveRevisions
  ClockQueue clock_queue_{config_.raft.heartbeat / 25};
  ClockReader clock_reader_{self_, config_.raft.heartbeat / 5};
  std::map<GroupId, Subscriptions> subscriptions_;
  ChangeCollector collector_;

  // By the map's leader, one shard after another: the latest, when, and how many there were then.
  std::string weighed_;
  Instant weighed_at_;
  std::size_t weighed_of_ = 0;

  std::vector<RequestId> leaving_;  // who asked it to hand over
  Instant leaves_until_;
};

}  // namespace lockstep::groups
