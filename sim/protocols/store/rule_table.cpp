// The rules of the key-value store, besides those of Raft.
#include "sim/protocols/store/format.hpp"

namespace lockstep::sim::store {

static RuleTable rules_of_keys() {
  using enum RuleKind;
  const RulePremise append{"successful 'transact' operation", {"transact"}};
  const RulePremise change{"change that a watcher received", {"changes_told"}};
  return {
      {"strict serializability",
       safety,
       "Some serial order that respects real time explains the transactions and page reads on "
       "related keys.",
       {"successful transaction or page read",
        {"calls_searched", "add", "list", "transact", "write"}}},
      {"list anomaly", safety,
       "A read of a list shows only whole, accepted transactions' appends, each once and including "
       "its own, and is a prefix of every longer read.",
       append},
      {"dependency cycle", safety,
       "The transactions on lists form no cycle of write-write, write-read, read-write and "
       "real-time dependencies.",
       append},
      {"revision goes back",
       safety,
       "A response has no older revision than one that was returned before the call began, and no "
       "two writes have the same revision.",
       {"response with a revision", {"revision_returned"}}},
      {"read differs",
       safety,
       "The keys, values, revisions and leases in a page or a read are those that the writes up to "
       "its revision leave, and no key disappears without its watchers being notified.",
       {"page, or read within a transaction", {"read_returned"}}},
      {"change missed",
       safety,
       "A watcher receives every revision that a writer or another watcher knows about.",
       {"successful 'watch' operation", {"watch", "changes_told"}}},
      {"change out of order", safety, "A watcher receives each change once, and in order.", change},
      {"torn transaction", safety, "A watcher receives all changes of a revision, or none.",
       change},
      {"change from nowhere", safety,
       "A watcher receives only changes that a transaction or the expiry of a lease has caused.",
       change},
      {"stream differs",
       safety,
       "A watch stream that a server pushes has no gap, duplicate or partial revision, does not "
       "fall behind, and is not refused while its changes are kept.",
       {"open watch stream", {"stream_served"}}}};
}

static RuleTable rules_of_leases_and_tokens() {
  using enum RuleKind;
  const RulePremise lease{"granted lease", {"lease_granted", "lock"}};
  const RulePremise stored{"stored lease", {"lease_stored"}};
  return {
      {"lease ends early",
       safety,
       "A lease that is not revoked lasts for its time to live, counted from when an acknowledged "
       "grant or keep-alive was sent.",
       {"expired lease", {"lease_expired"}}},
      {"lease never ends", liveness,
       "A lease ends within twice its time to live plus expect.recovers_within after the last "
       "fault and the last keep-alive.",
       lease, RuleTiming::quiet},
      {"lease outlives its end", safety,
       "After a lease has ended, neither the lease nor its keys or its lock exist.", lease},
      {"older token accepted",
       safety,
       "No write under a lock's fencing token succeeds after another client has acquired the lock.",
       {"write with a fencing token", {"fenced_write"}}},
      {"revoked token accepted",
       safety,
       "No call is accepted with an access token whose revocation was acknowledged, or without a "
       "token after the first one was created.",
       {"call with a revoked access token", {"revoked_token_refused"}}},
      {"token misjudged",
       safety,
       "An access token is known until it is revoked, and is allowed exactly what its roles "
       "permit.",
       {"call with an access token", {"token_used"}}},
      {"lease leaked", safety,
       "A lease that was created by a write ends when its last key is replaced or deleted.",
       stored},
      {"lease time lost", safety,
       "A new leader advances the clock of the leases by at least the time for which it has "
       "followed other leaders.",
       stored},
      {"idle watch ends",
       safety,
       "A stream whose keys have not changed is not refused as too old while the history is within "
       "its limits.",
       {"stream that was refused as too old", {"stream_too_old"}}}};
}

RuleTable rule_table() {
  RuleTable table = rules_of_keys();
  for (RuleSpec& rule : rules_of_leases_and_tokens()) table.push_back(std::move(rule));
  return table;
}

}  // namespace lockstep::sim::store
