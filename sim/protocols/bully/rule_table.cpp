// The rules of the plain Bully election.
#include "sim/protocols/bully/format.hpp"
#include "sim/world/premise_signs.hpp"

namespace lockstep::sim {

RuleTable bully_rule_table() {
  using enum RuleKind;
  const RulePremise survivor{
      "running node at the end", {survivor_sign}, true, "restart a node before the run ends"};
  return {
      {"one coordinator", liveness,
       "After recovery, at most one node of a connected group regards itself as the coordinator.",
       survivor, RuleTiming::quiet},
      {"highest coordinator", liveness,
       "After recovery, the coordinator of a connected group is its running node with the highest "
       "ID.",
       survivor, RuleTiming::quiet},
      {"everyone knows", liveness,
       "After recovery, every running node follows a coordinator that it can reach.", survivor,
       RuleTiming::quiet},
      general_rule("recovery"),
      general_rule("internal check")};
}

}  // namespace lockstep::sim
