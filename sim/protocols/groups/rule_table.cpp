// The rules of sharded Raft and the calendar, besides those of Raft.
#include "sim/protocols/groups/format.hpp"
#include "sim/protocols/sides.hpp"
#include "sim/protocols/store/format.hpp"

namespace lockstep::sim::sharded {

static RuleTable rules_of_shards() {
  using enum RuleKind;
  const RuleTable of_store = store::rule_table();
  return {
      {"two groups serve",
       safety,
       "No two groups serve the same key at the same time.",
       {"shard move or conversion", {"move_begun", "became_sharded"}}},
      {"number falls",
       safety,
       "The shard map's version, and a group's move number for a key, never decrease.",
       {"change of the shard map", {"move_begun", "change_begun", "shard_split", "shards_merged"}}},
      {"lost in transit",
       safety,
       "The values, locks, transactions and sessions that a new owner starts to serve equal those "
       "that the old owner froze.",
       {"shard that reached its new owner", {"shard_arrived", "became_sharded", "group_deleted"}}},
      {"stray key",
       safety,
       "A group keeps no data from a range that it has dropped.",
       {"completed or cancelled shard move", {"shard_moved", "move_cancelled"}}},
      {"torn transaction",
       safety,
       "A transaction across groups is decided while it holds all its locks, releases each lock "
       "with its write, and is forgotten only afterwards.",
       {"transaction across groups", {"transaction_over_groups"}}},
      row_of(of_store, "list anomaly"),
      row_of(of_store, "dependency cycle"),
      {"move never ends",
       liveness,
       "After the last fault, no shard move lasts longer than expect.recovers_within.",
       {"shard move", {"move_begun"}},
       RuleTiming::quiet},
      {"lock never ends",
       liveness,
       "After the last fault, no key stays locked for longer than expect.recovers_within.",
       {"locked key", {"key_locked"}},
       RuleTiming::quiet},
      {"change never ends",
       liveness,
       "After the last fault, no change of a group's members lasts longer than "
       "expect.recovers_within, unless it adds a lost node.",
       {"change of a group's members", {"change_begun"}},
       RuleTiming::quiet}};
}

static RuleTable rules_of_services() {
  using enum RuleKind;
  const RulePremise meeting{"successful 'meet' operation", {"meet"}};
  return {
      {"revision falls",
       safety,
       "The revision of a key never decreases, also across moves.",
       {"second write of a key, with watchers, leases or a system group",
        {"key_rewritten", "became_sharded"}}},
      {"wrong page",
       safety,
       "A watcher's page shows each key as it was at the page's revision, and is not older than a "
       "write before it.",
       {"page that a watcher read", {"page_judged"}}},
      {"wrong changes",
       safety,
       "A watcher receives exactly the changes between its two positions, in order.",
       {"response to a watcher", {"changes_judged"}}},
      {"watch order",
       safety,
       "A write's revision exceeds those of all writes that finished before it began.",
       {"write that began after another had finished", {"write_ordered"}}},
      {"lease outlives",
       safety,
       "A key is gone when the revocation of its lease is acknowledged, and within "
       "keys_expire_within or expect.recovers_within after the lease has expired.",
       {"revoked or expired lease", {"lease_ended", "lease_expired"}}},
      {"room sold twice", safety, "No two bookings of the same room and hour are acknowledged.",
       meeting},
      {"answer lost", safety, "An acknowledged calendar event or reply is never missing later.",
       meeting},
      {"wrong notice",
       safety,
       "Each calendar notification has one number of its own, and is delivered or reported as "
       "missed.",
       {"read of a notification feed", {"feed_read"}}},
      {"free room refused",
       safety,
       "A booking is refused only if another meeting may hold the room at those hours.",
       {"refused booking", {"room_refused"}}},
      {"wrong view",
       safety,
       "A guest sees exactly the occurrences that they are invited to, and no text of any other.",
       {"read of a recurring meeting", {"series_read"}}},
      {"above the level",
       safety,
       "At cluster feature level 4, no node sends a message or writes an entry that only level 5 "
       "can read.",
       {"step at level 4", {"old_level"}}},
      {"lease ends early",
       safety,
       "A group deletes the keys of a lease only after the lease has ended in the system group.",
       {"expired lease", {"lease_expired"}}},
      {"inconsistent backup",
       safety,
       "The keys, values, revisions and owners in a backup are those of some instant during the "
       "backup.",
       {"backup", {"backup_taken"}}},
      {"limit exceeded",
       safety,
       "A token's keys stay within setup.token_bytes, and the keys of all tokens within "
       "setup.store_bytes.",
       {"write under a limit", {"limit_compared"}}},
      {"group lost",
       safety,
       "After the cluster has reported that it is healthy, the operator's next step of maintenance "
       "leaves every group a majority.",
       {"step of maintenance",
        {"member_restarted", "member_wiped", "member_added", "member_removed", "member_replaced"}}},
      {"never healthy",
       liveness,
       "The operator of maintenance never waits for longer than healthy_within.",
       {"maintenance", {"maintenance"}}}};
}

RuleTable rule_table() {
  RuleTable table = rules_of_shards();
  for (RuleSpec& rule : rules_of_services()) table.push_back(std::move(rule));
  return table;
}

}  // namespace lockstep::sim::sharded
