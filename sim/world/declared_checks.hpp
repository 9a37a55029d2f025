// Fills the list of checks of a run (check_list.hpp), in the simulator and on real nodes.
#pragma once

#include <string_view>

#include "sim/world/outcome.hpp"

namespace lockstep::sim {

// Which of the checks that wait for a quiet network had their turn after the last fault.
struct QuietChecks {
  bool liveness = false;
  bool steady_leader = false, stragglers = false;
  bool has_unnamed_rules = false;  // the checker has liveness rules that its format does not list
};

enum class RunEnding : std::uint8_t { complete, stopped, scheduled };

// Whether the rule is one of Lockstep's own guards, which nobody declares and which are always on.
[[nodiscard]] bool is_guard(std::string_view rule);

// Adds every declared check that no checker has listed yet. Requires the outcome's steps,
// decisions and violations.
void list_declared_checks(const Scenario& scenario, const QuietChecks& quiet, RunEnding ending,
                          Outcome& outcome);
// Marks the checks that the scenario switches off.
void waive_checks(const Scenario& scenario, CheckList& checks);

// The last step of a run: keeps only the rules whose premises occurred, adds the list's warnings to
// the reasons, and applies `expect.strict`.
void conclude_checks(const Scenario& scenario, Outcome& outcome);

}  // namespace lockstep::sim
