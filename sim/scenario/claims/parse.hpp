// Reads claims; what could never be judged, such as a figure that no run has, is a ScenarioError.
#pragma once

#include "sim/scenario/parse_parts.hpp"

namespace lockstep::sim {

// Takes its keys of `expect`. REQUIRES: the workload of the scenario is read.
[[nodiscard]] RunClaims read_run_claims(Reader& expect, const Scenario& scenario,
                                        const ParseContext& context);

// What claims need to know of a point of a sweep.
struct PointFormat {
  Overrides values;
  const ProtocolFormat* format = nullptr;
  FigureSpecs figures;
};
[[nodiscard]] std::vector<SweepClaim> read_sweep_claims(const Value& list, const Sweep& sweep,
                                                        const std::vector<PointFormat>& points);

[[nodiscard]] const FigureSpec& figure_named(const std::string& name, const Value& place,
                                             const FigureSpecs& figures);

}  // namespace lockstep::sim
