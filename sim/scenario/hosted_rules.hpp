// The tables of the rules that Lockstep checks for services, servers and Maelstrom programs. Their
// checkers list them themselves, so the premises have no signs.
#pragma once

#include "sim/scenario/rule_table.hpp"

namespace lockstep::sim {

// The consistency models other than linearizability, and the failure of a library.
[[nodiscard]] const RuleTable& service_rule_table();
[[nodiscard]] const RuleTable& server_rule_table();
[[nodiscard]] const RuleTable& maelstrom_rule_table();

}  // namespace lockstep::sim
