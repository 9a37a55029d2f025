// The rules of the services that share a leader, besides those of Raft and of the message log.
#include "sim/protocols/advanced_bully/format.hpp"
#include "sim/protocols/one_leader/format.hpp"
#include "sim/protocols/sides.hpp"

namespace lockstep::sim::one_leader {

RuleTable rule_table() {
  using enum RuleKind;
  const RulePremise action{"acknowledged write with a fencing token", {"actions_done"}};
  RuleSpec leases = row_of(advanced_bully_rule_table(), "leases overlap");
  leases.premise = {"lease that passed to another node, in a mode that promises this",
                    {"lease_passed"}};
  return {{"older token accepted", safety,
           "No write succeeds that was requested after a newer fencing token had been granted.",
           action},
          {"guarded value lost", safety,
           "Every store keeps each acknowledged guarded value, or a newer one.", action},
          {"stale read",
           safety,
           "A follower answers a read only from a state with every write that was committed before "
           "the read arrived.",
           {"read that a follower answered", {"reads_at_followers"}}},
          {"leaders apart",
           liveness,
           "After recovery, the election, the store and the message log have the same leader "
           "within the longest retry delay.",
           {"leader that is to lead all services", {"leads_all"}},
           RuleTiming::quiet},
          {"no progress",
           liveness,
           "While a minority has lasting faults and a quorum is healthy, some 'act_audited' and "
           "some 'post' succeed in every period that suffices to replace the leader.",
           {"lasting fault of a disk or a link", {"lasting_fault"}}},
          leases,
          {"service unavailable",
           liveness,
           "After recovery, guarded writes and the posts at every voter succeed while the voters "
           "have a healthy quorum.",
           {"steady load from write_every", {"steady_writes"}},
           RuleTiming::quiet},
          {"change stuck",
           liveness,
           "After recovery, a change of members gets its consent while the old and the new voters "
           "have healthy quorums.",
           {"change of members under the load of write_every", {"change_under_load"}},
           RuleTiming::quiet}};
}

}  // namespace lockstep::sim::one_leader
