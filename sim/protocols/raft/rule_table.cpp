// The rules of Raft, and the signs of their premises.
// The first five are those of Figure 3 in the Raft paper.
#include "sim/protocols/raft/format.hpp"
#include "sim/protocols/raft/rules.hpp"

namespace lockstep::sim {

RuleTable raft_rule_table() {
  using enum RuleKind;
  const RulePremise leader{
      "elected leader",
      {"leaders_elected"},
      true,
      "check the election's timeouts, and keep a quorum of nodes running and connected for longer"};
  const RulePremise election{"election", {"candidacies"}};
  const RulePremise commit{"committed entry", {"entries_committed"}};
  return {{"election safety", safety, "At most one leader is elected in each term.", leader},
          {"leader append-only", safety,
           "A leader never overwrites or deletes entries of its own log.", leader},
          {"log matching", safety,
           "Two logs that have an entry with the same index and term are equal up to that entry.",
           leader},
          {"leader completeness",
           safety,
           "A leader has every entry that was committed in an earlier term.",
           {"leader elected after a commit", {"elected_after_commit"}}},
          {"state machine safety", safety,
           "No two nodes commit different entries at the same index, or derive different states "
           "from the same entries.",
           commit},
          {"term goes back", safety, "A node's term never decreases.", election},
          {"commit goes back", safety, "A node's commit index never decreases while the node runs.",
           commit},
          {"vote changed", safety,
           "A node votes for at most one candidate in each term, also across restarts.", election},
          {"commit beyond log", safety, "A node's commit index never passes the end of its log.",
           commit},
          {"vote for older log",
           safety,
           "A node votes only for a candidate whose log is at least as up to date as its own.",
           {"vote for another node", {"vote_granted"}}},
          {"leader without votes", safety,
           "A node leads only with the durable votes of a majority.", leader},
          {"commit without copies", safety,
           "An entry is committed only when it is durable on a majority of the voters.", commit},
          {"commit of older term", safety,
           "A leader advances its commit index only to an entry of its own term.", commit},
          {"said before durable",
           safety,
           "A node sends no vote or acknowledgement before the record behind it is durable.",
           {"vote or acknowledgement that was sent", {"promise_sent"}}},
          {"configuration safety",
           safety,
           "A node uses the latest membership in its log, and a change of members passes through a "
           "joint configuration after the previous change is committed.",
           {"change of members", {"members_changed"}}},
          {"stale lease",
           safety,
           "A leader holds a read lease only while no newer leader exists, and no follower votes "
           "while it supports such a lease.",
           {"read lease", {"read_lease_held", "read_by_lease"}}},
          general_rule("linearizability"),
          general_rule("recovery"),
          general_rule("steady leader"),
          general_rule("follower left behind"),
          general_rule("internal check")};
}

// The first three repeat metrics of `raft`, which a search and sharded Raft do not have.
void RaftRules::add_signs(PremiseSigns& signs) const {
  signs.add("candidacies", seen_.candidate);
  signs.add("leaders_elected", !leaders_.empty());
  signs.add("entries_committed", !committed_.empty());
  signs.add("vote_granted", seen_.vote);
  signs.add("promise_sent", seen_.promise);
  signs.add("elected_after_commit", seen_.successor);
  signs.add("read_lease_held", seen_.lease);
}

}  // namespace lockstep::sim
