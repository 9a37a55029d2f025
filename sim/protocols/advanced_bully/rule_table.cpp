// The rules of the Byzantine-tolerant election.
#include "sim/protocols/advanced_bully/format.hpp"
#include "sim/world/premise_signs.hpp"

namespace lockstep::sim {

static RuleTable rules_of_leadership() {
  using enum RuleKind;
  const RulePremise leader{
      "elected leader",
      {"last_coordinator"},
      true,
      "check the election's timeouts, and keep a quorum of nodes running and connected for longer"};
  const RulePremise action{"write to the guarded resource",
                           {"actions_taken", "tokens_refused", "actions_answered"}};
  return {
      {"one leader an epoch", safety, "At most one node wins each epoch.", leader},
      {"vote changed",
       safety,
       "An honest node votes for at most one candidate in each epoch, also across restarts.",
       {"vote", {"vote_cast"}}},
      {"epoch goes back", safety, "A node's epoch never decreases, also across restarts.", leader},
      {"older token accepted", safety,
       "A guarded resource never accepts a fencing token that is older than one that it has "
       "accepted.",
       action},
      {"trail broken",
       safety,
       "Each event of a node's audit trail has the next number, and the hash of the event before "
       "it.",
       {"election", {"elections", "last_coordinator"}}},
      {"one coordinator",
       liveness,
       "After recovery, at most one node of a connected group regards itself as the leader.",
       {"running node at the end", {survivor_sign}, true, "restart a node before the run ends"},
       RuleTiming::quiet},
      {"acts without quorum",
       liveness,
       "After recovery, no node may act in a connected group that lacks a quorum.",
       {"connected group without a quorum", {"group_without_quorum"}},
       RuleTiming::quiet},
      {"everyone knows",
       liveness,
       "After recovery, a connected group with a quorum has a leader, and all of its nodes follow "
       "that leader.",
       {"connected group with a quorum", {"group_with_quorum"}},
       RuleTiming::quiet},
      {"leader without certificate", safety,
       "A node follows a leader only with a valid certificate of a quorum of votes.", leader},
      {"acts without lease",
       safety,
       "A leader acts only while a quorum has renewed its lease recently enough.",
       {"lease", {"lease_held"}}},
      {"leases overlap",
       safety,
       "A leader's lease begins only after the previous leader's lease has ended.",
       {"change of the leader", {"coordinator_changes"}}},
      {"said before durable",
       safety,
       "A vote or a guarded write is announced or acknowledged only when it is durable.",
       {"vote or guarded write", {"vote_cast", "actions_taken"}}},
      {"token without office", safety,
       "Only the leader of an epoch issues fencing tokens of that epoch.", action},
      {"token issued again", safety,
       "The numbers of the fencing tokens of an epoch strictly increase.", action}};
}

static RuleTable rules_of_faults_and_members() {
  using enum RuleKind;
  const RulePremise ban{"ban of a node", {"offender_struck"}};
  return {
      {"struck without proof", safety,
       "A node is banned from voting only on the evidence of two conflicting votes that it has "
       "signed.",
       ban},
      {"honest node struck", safety, "A node that never voted twice is never banned from voting.",
       ban},
      {"vote for unsupported score",
       safety,
       "A node votes for another node only if that candidate has reported the metrics behind its "
       "score.",
       {"vote for another node", {"vote_granted"}}},
      {"suspects too early",
       safety,
       "A node suspects another of having failed only after a silence of the whole election "
       "timeout.",
       {"suspected failure", {"failures_noted"}}},
      {"successor unheard",
       safety,
       "A leader hands over only to a node that has answered it within the election timeout.",
       {"handover", {"handed_over"}}},
      {"configuration safety",
       safety,
       "A change of members preserves the leases, the order of epochs and the acknowledged guarded "
       "values, and only members take part in quorums.",
       {"change of members", {"members_changed"}}},
      {"released too early",
       safety,
       "A node releases only records that it does not need for a restart.",
       {"released record", {"records_released"}}},
      {"no progress",
       liveness,
       "While a minority has lasting faults and a quorum is healthy, some write succeeds in every "
       "period that suffices to replace the leader.",
       {"lasting fault of a disk or a link, or traitor", {"lasting_fault"}}},
      {"stands with full disk",
       safety,
       "A node whose disk is full starts no election.",
       {"full disk", {"disk_full"}}},
      {"sends too much",
       safety,
       "A node does not send the same guarded values to a peer again before a link of 2 Mbit/s "
       "could have carried them.",
       {"guarded value of 1 KiB or more", {"large_value"}}},
      general_rule("recovery"),
      general_rule("steady leader"),
      general_rule("internal check")};
}

RuleTable advanced_bully_rule_table() {
  RuleTable table = rules_of_leadership();
  for (RuleSpec& rule : rules_of_faults_and_members()) table.push_back(std::move(rule));
  return table;
}

}  // namespace lockstep::sim
