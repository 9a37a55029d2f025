// Reads claims; what could never be judged, such as a figure that no run has, is a ScenarioError.
#pragma once

#include "sim/scenario/parse_parts.hpp"

namespace lockstep::sim {

// Takes its keys of `expect`. REQUIRES: the workload of the scenario is read.
[[nodiscard]] RunClaims read_run_claims(Reader& expect, const Scenario& scenario,
                                        const ParseContext& context);

[[nodiscard]] const FigureSpec& figure_named(const std::string& name, const Value& place,
                                             const FigureSpecs& figures);

}  // namespace lockstep::sim
