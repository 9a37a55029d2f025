// The explanation of a run's violation, as `run` prints it.
#pragma once

#include <cstdint>
#include <string>

#include "sim/program/results/recording.hpp"
#include "sim/scenario/scenario.hpp"
#include "sim/world/outcome.hpp"

namespace lockstep::sim {

inline constexpr std::uint64_t default_trace_steps = 100'000;

// The steps that led to the first violation, and the state that it left; empty without one.
[[nodiscard]] std::string causal_chain(const Scenario& scenario, const Recording& recording,
                                       const Outcome& outcome);

}  // namespace lockstep::sim
