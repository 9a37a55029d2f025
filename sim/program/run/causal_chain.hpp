// The explanation of a run's violation, as `run` prints it.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "sim/program/results/recording.hpp"
#include "sim/scenario/scenario.hpp"
#include "sim/world/outcome.hpp"

namespace lockstep::sim {

inline constexpr std::uint64_t default_trace_steps = 100'000;

// The steps that led to the first violation, and the state that it left; empty without one.
[[nodiscard]] std::string causal_chain(const Scenario& scenario, const Recording& recording,
                                       const Outcome& outcome);

// What a campaign prints about a shrunk scenario, between the line that names the scenario and the
// line that names its report. All of that has at most 40 lines.
struct ShortExplanation {
  std::vector<std::string> timeline;  // without the requests that the chain shows
  std::string chain;
};
[[nodiscard]] ShortExplanation short_explanation(const Scenario& scenario,
                                                 const Recording& recording,
                                                 const Outcome& outcome);

}  // namespace lockstep::sim
