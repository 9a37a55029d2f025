// Router: takes a call to the leader of the group that it is for, and brings back the outcome.
//
// All that it knows is a cache, of owners and of leaders. An owner gives way to one with a higher
// number only, so the word of a replica that lags changes nothing. A leader is dropped when it
// refuses or is silent; without a hint that also makes it read the map again, since that group may
// have other members, or be gone for good. News are followed at once; otherwise it waits, a fifth
// of a heartbeat at first, and a sixteenth of that for a lock. Calls do not wait for one another.
//
// One broken link must not stop the calls between leaders on which writes depend. After such a call
// times out, calls to that group also go through another node, until a direct answer comes first.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <utility>
#include <vector>

#include "core/base/random.hpp"
#include "core/groups/alphabet.hpp"
#include "core/groups/config.hpp"
#include "core/groups/group_table.hpp"

namespace lockstep::groups {

class Router {
 public:
  struct Out {
    std::vector<std::pair<NodeId, Ask>> asks;
    // No refusal; none: the outcome is unknown, usually because Config::patience() has passed.
    std::vector<std::pair<Ticket, std::optional<Outcome>>> ended;
    std::vector<std::pair<NodeId, Relay>> relays = {};  // never to this node
  };

  // REQUIRES: every incarnation has another seed.
  Router(const Config& config, std::uint64_t seed);

  // It ends in a later step, once, unless it is cancelled.
  [[nodiscard]] Ticket call(Instant now, Call call, Out& out, Duration after = {});
  // Like call(), but never through a relay.
  [[nodiscard]] Ticket call_directly(Instant now, Call call, Out& out);
  // REQUIRES: the cluster has reached one_store_level.
  void use_relays(NodeId self) { self_ = self; }
  // From raft::redundancy_level on, the calls of transactions and moves are relayed too.
  void reach(std::uint32_t level) { level_ = level; }
  void cancel(Ticket ticket);
  [[nodiscard]] bool is_open(Ticket ticket) const { return open_.contains(ticket); }
  // Continues an open call as another one with the same destination. Either may be answered.
  void replace(Instant now, Ticket ticket, Call call, Out& out);
  // Calls that wait at another member of the group are sent to the leader.
  void learn_leader(Instant now, GroupId group, NodeId leader, Out& out);
  void hear(Instant now, NodeId from, Told told, Out& out);
  // Call fire() then; earlier does no harm.
  [[nodiscard]] std::optional<Instant> due() const;
  void fire(Instant now, Out& out);

  // Who else may have the map: its members may all be others than it knows.
  void know(std::vector<NodeId> nodes);
  // Asks for a newer map, at most once per heartbeat.
  void read_map(Instant now, Out& out);
  // Empty unless the latest map that was read has the group.
  [[nodiscard]] std::string label_of(GroupId group) const {
    return groups_.contains(group) ? groups_.find(group)->label : std::string();
  }
  [[nodiscard]] bool is_deleted(GroupId group) const {
    return created_at(group) <= number_ && !groups_.contains(group);
  }

  [[nodiscard]] Owner owner_of(const std::string& key) const { return owners_.at(key); }
  [[nodiscard]] std::vector<KeyRange> split_by_owner(const KeyRange& range) const;

  friend bool operator==(const Router&, const Router&) = default;

 private:
  struct Open {
    Call call;
    Destination destination;
    Instant deadline;
    Instant due = {};
    GroupId group = {};  // of the latest attempt,
    NodeId at = {};      // whose answer is awaited; nobody between attempts
    std::uint32_t refusals = 0;
    bool followed = false;  // that attempt followed a hint
    bool may_relay = false;
    NodeId relay = {};  // has the call since the latest timeout
    std::uint32_t attempts = 0;
    friend bool operator==(const Open&, const Open&) = default;
  };
  struct Members {
    std::vector<NodeId> all;
    NodeId target;  // is asked next
    std::string label = {};
    NodeId relay = {};
    friend bool operator==(const Members&, const Members&) = default;
  };

  [[nodiscard]] std::optional<GroupId> group_for(const Destination& destination) const;
  [[nodiscard]] Ticket add(Call call, Instant deadline);
  void attempt(Instant now, Ticket ticket, Out& out);
  void wait(Ticket ticket, Instant until);
  void back_off(Instant now, Ticket ticket, bool for_lock = false);
  void pass_over(GroupId group, NodeId member);
  void change_relay(Open& failed);
  void refused(Instant now, Ticket ticket, const Outcome& refusal, Out& out);
  void learn(const KeyRange& range, Owner owner);
  void learn(Instant now, const ShardMap& map, Out& out);

  Duration attempt_timeout_, patience_, heartbeat_;
  Random random_;
  Ticket map_ticket_;  // of every ReadMap; calls have those above it
  Ticket last_;
  std::map<Ticket, Open> open_;
  std::set<std::pair<Instant, Ticket>> agenda_;  // one for each of those

  MapNumber number_;  // of the latest map that it has read
  Intervals<Owner> owners_;
  GroupTable<Members> groups_;
  std::vector<NodeId> nodes_;
  std::optional<Instant> map_asked_;
  std::uint64_t map_reads_ = 0;
  NodeId self_;  // nobody until relays are used
  std::uint32_t level_;
};

}  // namespace lockstep::groups
