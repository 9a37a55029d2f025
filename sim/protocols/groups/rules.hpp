// The rules of shards that move and of transactions over groups, checked after every entry that any
// group commits, against the states of all groups at that moment.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "core/groups/state.hpp"
#include "core/raft/configuration.hpp"
#include "sim/protocols/store/check/findings.hpp"

namespace lockstep::sim::sharded {

using groups::GroupId;

// What the rules see of one group.
struct GroupView {
  GroupId id;
  const groups::Tables& tables;
  const kv::Data& data;
};

class Rules {
 public:
  struct Counts {
    std::uint64_t moves = 0, transactions = 0, aborts = 0;
    Duration longest_move, longest_pause;
  };

  // The call was applied, and left the group so.
  void applied(Instant now, const GroupView& group, const groups::Call& call);
  void mapped(Instant now, const groups::ShardMap& map);
  // Rules: move never ends, change never ends, lock never ends. Of what was begun before `since`.
  void overdue(Instant now, Instant since);
  // A new voter must catch up first (Raft dissertation, 4.2.1), so a change that adds a lost node
  // is not overdue.
  void await_lost_newcomers(GroupId group, const raft::Configuration& now_has,
                            const std::set<NodeId>& lost);

  [[nodiscard]] store::Findings& findings() { return findings_; }
  [[nodiscard]] const store::Findings& findings() const { return findings_; }
  [[nodiscard]] const Counts& counts() const { return counts_; }
  // The start of the oldest move that has not ended, and of the oldest pause of a moving shard.
  [[nodiscard]] std::optional<Instant> oldest_open_move() const;
  [[nodiscard]] std::optional<Instant> oldest_open_pause() const;
  // What the latest entries came to, for the run's story.
  [[nodiscard]] std::string take_news() { return std::exchange(news_, {}); }

 private:
  struct Frozen {
    Instant since;
    kv::Data data;
    groups::Belongings belongings;
  };
  struct Held {
    groups::Lock lock;
    Instant since;
    std::string value = {};  // when the lock was taken
  };

  void follow_holdings(Instant now, const GroupView& group);
  void entered(Instant now, const GroupView& group, const groups::KeyRange& range,
               const groups::Holding& was, const groups::Holding& is);
  void arrived(Instant now, const GroupView& group, const groups::KeyRange& range,
               groups::MapNumber move);
  void follow_transaction(Instant now, const GroupView& group, const groups::TransactionId& id);
  void follow_lock(Instant now, const GroupView& group, const std::string& key);
  void follow_deletions(Instant now, const groups::ShardMap& map);
  void tell(const std::string& news);

  std::map<GroupId, groups::Intervals<groups::Holding>> holdings_;
  groups::Intervals<GroupId> servers_;  // the map group: nobody
  std::map<groups::MapNumber, Frozen> frozen_;
  std::map<groups::MapNumber, std::uint64_t> pieces_;  // installed
  groups::ShardMap map_;
  std::map<groups::MapNumber, Instant> moving_;  // since
  std::map<GroupId, Instant> changing_;          // likewise, its members
  std::map<std::string, Held> locks_;
  std::map<groups::TransactionId, bool> open_;      // whether it is decided
  std::map<std::string, groups::Intent> promised_;  // by a decision, and not carried out
  store::Findings findings_;
  Counts counts_;
  std::string news_;
};

}  // namespace lockstep::sim::sharded
