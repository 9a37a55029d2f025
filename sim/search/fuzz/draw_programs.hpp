// Faults for a scenario of unmodified programs: servers or Maelstrom programs.
//
// Such a run takes seconds, so each gets several faults, and most of them wait for a sync or a
// reply, or hit the busiest node. A run uses only a few kinds of fault (swarm testing), and
// consecutive seeds go through all kinds. Only a kind that `fuzz.faults` names damages data that
// was synced, and only on a minority of the nodes.
#pragma once

#include <cstdint>
#include <string>

#include "sim/scenario/document.hpp"
#include "sim/scenario/fuzz_limits.hpp"
#include "sim/scenario/scenario.hpp"
#include "sim/scenario/server_faults.hpp"
#include "sim/search/fuzz/draw.hpp"

namespace lockstep::sim {

// Removes what describes one particular run, such as its assertions, and the key `fuzz`.
[[nodiscard]] Json without_particulars(Json scenario);

// Keeps only the faults that a campaign keeps: those that start the nodes in `down`.
[[nodiscard]] Json with_only_late_starts(Json scenario);

// Both functions throw ScenarioError, which names `file`.
class ProgramScenarios {
 public:
  ProgramScenarios(const Json& base, const std::string& file);

  // `base` with another seed, other faults, and a workload from the ranges in `fuzz`. Fails if the
  // scenario leaves no time for faults.
  [[nodiscard]] Json draw(std::uint64_t seed, Budget budget) const;

 private:
  Json base_;
  Scenario parsed_;
  FuzzLimits limits_;
  ServerFuzzing of_servers_;
};

// A kind of fault in `scenario` that the key `fuzz` of `base` does not allow; empty if none.
[[nodiscard]] std::string forbidden_fault(const Json& scenario, const Json& base);

}  // namespace lockstep::sim
