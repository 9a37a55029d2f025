// Admission: enforces the store's size limit and the tokens' quotas across groups.
//
// A leader proposes a write that adds bytes only against credit. To get credit, the leader first
// reserves the amount, then asks all leaders what they store and have reserved (usage.hpp), and
// keeps as much as fits under the limit. Of two leaders that do this at once, at least one sees the
// other's reservation. Credit lives in memory and ends with the leader's term.
//
// The entry states how far the write may grow the group, so a wrong estimate costs only a retry.
// A write that adds nothing never waits. If a group does not answer, writes under a quota wait, and
// the store's size is estimated from this node's replicas. From raft::redundancy_level on, only the
// groups that can hold keys under the limit are asked.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <utility>
#include <vector>

#include "core/groups/replica.hpp"
#include "core/groups/router.hpp"

namespace lockstep::groups {

class Admission {
 public:
  struct Write {
    NodeId from;
    Ask ask;
    kv::Revision floor;  // from the revision clock
    friend bool operator==(const Write&, const Write&) = default;
  };
  struct Context {
    Instant now;
    const Config& config;
    const Replica& replica;     // of the write's or the survey's group
    std::uint64_t local_bytes;  // of all replicas on this node
    std::uint32_t level;
    Router& router;
    Router::Out& routed;
    std::vector<Write> admitted = {};  // to be passed to the replica
  };

  // False: no limit applies to the call, and the caller passes it on unchanged.
  [[nodiscard]] bool submit(Context& context, NodeId from, const Ask& ask, kv::Revision floor);
  // The group whose survey made this call of the router.
  [[nodiscard]] std::optional<GroupId> group_of(Ticket ticket) const;
  void hear(Context& context, Ticket ticket, std::optional<Outcome> outcome);
  // For each answer of a group on this node. Completes a Usage.
  void answered(GroupId group, Replica::Asker asker, Outcome& outcome);
  // When this node does not lead the group.
  void forget(GroupId group, Router& router);
  void set_scopes(TokenScopes scopes) { scopes_ = std::move(scopes); }

  [[nodiscard]] std::uint64_t estimates() const { return estimates_; }  // of the store's size

  friend bool operator==(const Admission&, const Admission&) = default;

 private:
  using AccountId = std::pair<GroupId, kv::TokenId>;  // kv::anybody: all writes without a quota
  using Members = FlatMap<GroupId, std::vector<NodeId>>;
  struct Waiting {
    Write write;
    kv::Amount limits, growth;  // a limit of 0 is none, and its growth is 0
    Instant expires;
    std::uint32_t surveys = 0;  // begun since the write arrived
    friend bool operator==(const Waiting&, const Waiting&) = default;
  };
  struct Account {
    kv::Amount limits, used;  // of the latest survey
    kv::Amount credit;
    kv::Amount needed, spare;  // reserved by the survey in progress
    std::vector<Waiting> waiting;
    AskUsage question;
    std::set<Ticket> awaited;
    std::vector<Usages> rounds;
    std::uint64_t moved = 0;  // ShardMap::moved when the latest round began
    friend bool operator==(const Account&, const Account&) = default;
  };

  [[nodiscard]] bool try_admit(Context& context, AccountId id, Waiting& one);
  void begin_survey(Context& context, AccountId id);
  void begin_round(Context& context, AccountId id, Duration after);
  void end_survey(Context& context, AccountId id, TotalUsage total, bool may_refuse);
  void cancel_survey(Account& account, Router& router);
  [[nodiscard]] Members groups_to_ask(const Context& context, AccountId id) const;
  [[nodiscard]] bool is_stable(const Account& account, const Members& asked) const;
  void cancel_credit(GroupId group);
  void add_reservations(GroupId group, Usage& usage);

  std::map<AccountId, Account> accounts_;
  std::map<Ticket, AccountId> tickets_;
  // Writes that wait here or for the replica's answer, with the credit that they have taken.
  std::map<std::pair<GroupId, Replica::Asker>, std::pair<kv::TokenId, kv::Amount>> open_;
  ShardMap map_;
  Members members_;  // of the groups that can hold keys
  TokenScopes scopes_;
  std::uint64_t estimates_ = 0;
};

}  // namespace lockstep::groups
