// Node: any number of Raft groups on one log, and a coordinator in front of all groups, as a
// Machine. Its groups are those that its records name; with none it is a coordinator alone, and
// keeps nothing.
//
// Promises that a step persists once for all groups, and sends each peer one parcel unless that
// would be larger than Raft lets a message be. A group that is quiet writes a snapshot when its
// records keep too much of the others' on the disk; that takes a majority of it.
//
// To a kv::Client every node is a server that leads. What groups do not serve (keys_of()) is
// refused as malformed.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <utility>
#include <vector>

#include "core/groups/alarms.hpp"
#include "core/groups/errands.hpp"
#include "core/groups/log_shares.hpp"
#include "core/groups/replica.hpp"
#include "core/groups/router.hpp"

namespace lockstep::groups {

class Node {
 public:
  using Alphabet = groups::Alphabet;
  using Out = Effects<Alphabet>;

  // REQUIRES: no flaw in config.raft, nor in the records that it is started with (founding.hpp).
  Node(raft::Member self, Config config, std::uint64_t seed);

  void step(Instant now, const Event<Alphabet>& event, Out& out);

  [[nodiscard]] std::vector<GroupId> groups() const;
  [[nodiscard]] const Replica* replica(GroupId group) const;  // null: it is no member
  [[nodiscard]] std::uint32_t groups_led() const;
  [[nodiscard]] const Router& router() const { return router_; }
  [[nodiscard]] RecordSeq released() const { return log_.released(); }

  friend bool operator==(const Node&, const Node&) = default;

 private:
  struct Hosted {
    Replica replica;
    // Marks that the upkeep leaves for its next turn.
    raft::LogIndex commit = {};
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
    friend bool operator==(const Client&, const Client&) = default;
  };

  // node.cpp
  void start(Turn& turn, const std::vector<Record>& records);
  void receive(Turn& turn, NodeId from, const Message& message);
  void ring(Turn& turn);
  void collect(Turn& turn, GroupId group, const Replica& replica);
  void pack(Turn& turn, NodeId to, GroupMessage message) const;
  void send(Turn& turn, NodeId to, Message message) const;
  void settle(Turn& turn);
  void finish(Turn& turn);

  // node_calls.cpp
  void serve(Turn& turn, RequestId id, const Request& request);
  void ended(Turn& turn, Ticket ticket, std::optional<Outcome> outcome);
  void begin_errands(Turn& turn, GroupId group);
  void begin_errand(Turn& turn, const Duty& duty);

  // node_upkeep.cpp
  void keep_up(Turn& turn);
  void mark_locks(Instant now, Hosted& hosted) const;
  void spread(Turn& turn, GroupId group, Hosted& hosted);
  void hand_over(Turn& turn);
  void shorten_log(Turn& turn);

  raft::Member self_;
  Config config_;
  std::uint64_t seed_;
  std::map<GroupId, Hosted> hosted_;
  LogShares log_;
  Alarms alarms_;
  std::optional<Instant> upkeep_;  // with each heartbeat, where it has groups
  std::optional<Instant> alarm_;   // never later than what is due first
  TimerEpoch epoch_;

  Router router_;
  std::map<Ticket, Client> clients_;
  std::map<Ticket, Errand> errands_;
  std::set<Duty> duties_;  // of those

  std::vector<RequestId> leaving_;  // who asked it to hand over
  Instant leaves_until_;
};

}  // namespace lockstep::groups
