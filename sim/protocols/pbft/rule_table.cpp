// The rules of PBFT, which apply to the honest replicas.
#include "sim/protocols/pbft/format.hpp"
#include "sim/world/premise_signs.hpp"

namespace lockstep::sim {
inline namespace built_in {

RuleTable pbft_rule_table() {
  using enum RuleKind;
  const RulePremise executed{"executed request", {decision_sign}};
  return {{"validity",
           safety,
           "Each executed request, also within a batch, has its client's signature.",
           {"decision of an honest node"},
           RuleTiming::decisions},
          {"one vote", safety,
           "A replica votes for one request at each view and sequence number, and never in a view "
           "that it has left.",
           executed},
          {"quorum",
           safety,
           "A commit follows a quorum of prepares, an execution a quorum of commits, and a new "
           "view a quorum of valid view changes.",
           {"executed request or view change", {decision_sign, "view_changed"}}},
          {"prepared request kept",
           safety,
           "A view change includes all prepared certificates, a new view repeats the latest ones, "
           "and no later view replaces a committed request.",
           {"view change", {"view_changed"}}},
          {"equal state",
           safety,
           "Checkpoints and transferred states with the same sequence number are equal.",
           {"stable checkpoint", {"checkpoint_stable", "state_transferred"}}},
          general_rule("linearizability"),
          general_rule("recovery"),
          general_rule("internal check")};
}

}  // namespace built_in
}  // namespace lockstep::sim
