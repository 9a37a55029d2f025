// The tables of the rules that Lockstep checks for services, servers and Maelstrom programs. Their
// checkers list them themselves, so the premises have no signs.
#pragma once

#include "sim/scenario/rule_sameness.hpp"
#include "sim/scenario/rule_table.hpp"

namespace lockstep::sim {

// The consistency models other than linearizability, and the failure of a library.
[[nodiscard]] const RuleRows& service_rule_table();
[[nodiscard]] const RuleRows& server_rule_table();
[[nodiscard]] const RuleTable& maelstrom_rule_table();

}  // namespace lockstep::sim
