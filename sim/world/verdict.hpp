// What a run comes to, from what was seen of it: the same words in every world.
#pragma once

#include <cstdint>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "sim/world/outcome.hpp"
#include "sim/world/recovery.hpp"

namespace lockstep::sim {

// For the list of checks, about an assertion that real nodes cannot answer.
inline constexpr const char* not_observable_reason = "not observable in this kind of run";
inline constexpr const char* not_observable_remedy = "run the scenario in the simulator too";

void judge_recovery(const Expect& expect, const Recovery& recovery, Instant now,
                    std::vector<Violation>& violations, Outcome& outcome);

// A leader that was elected although nothing has disturbed anybody for as long as `expect` says.
[[nodiscard]] Violation unsteady(const Expect& expect, NodeId leader, Instant calm_since,
                                 Instant now);

// The search gives up, undecided, after this many steps.
void judge_history(const Expect& expect, const std::vector<HistoryOperation>& history, Instant now,
                   std::vector<Violation>& violations, Outcome& outcome,
                   std::uint64_t search_steps = RunOptions{}.search_steps);

// The verdict, with reasons. `unknowable`: witnesses that this world cannot see; they are told, and
// do not count.
void settle_verdict(const Expect& expect, const std::vector<Violation>& violations,
                    const std::set<std::string>& witnesses, Outcome& outcome,
                    const std::set<std::string, std::less<>>& unknowable = {});

// A message that is not accounted for violates "internal check", whatever the scenario expects.
void judge_message_account(Outcome& outcome);

using Figures = std::vector<std::pair<std::string, double>>;
[[nodiscard]] double recovery_ms(const Recovery& recovery);  // NaN: none, or an outage is open
// Adds each figure that has a second name under that as well (FigureSpec::same_as).
void name_instants(const Scenario& scenario, Outcome& outcome);
// Adds the metrics of client_figures() and of the measured window. `down_since` is the start of an
// outage in which the run ends.
void add_client_figures(const Workload& workload, const std::vector<HistoryOperation>& history,
                        Instant ended, std::optional<Instant> down_since, Outcome& outcome);
// Those of client_figures() for a default workload, without the list of lower bounds.
void add_client_figures(const std::vector<HistoryOperation>& history, Instant ended,
                        Figures& figures);

}  // namespace lockstep::sim
