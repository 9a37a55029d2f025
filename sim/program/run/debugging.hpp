// Breakpoints for the subcommands `run` and `replay`.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>

#include "sim/base/debugger.hpp"
#include "sim/program/words.hpp"
#include "sim/world/outcome.hpp"

namespace lockstep::sim {

void add_break_flag(Word& word, std::optional<std::uint64_t>& break_at);

// Null unless the protocol runs in a child process. Throws BadUsage if `break_at` cannot apply.
[[nodiscard]] std::unique_ptr<Debugger> debugger_for(const Scenario& scenario,
                                                     std::optional<std::uint64_t> break_at);
// Makes the run report its steps to the debugger, which must outlive the run.
void count_steps(Debugger& debugger, RunOptions& options);

}  // namespace lockstep::sim
