// A walk is a run whose faults are chosen while it runs, by looking at the nodes. It writes each
// choice down as an ordinary fault, so the result is a scenario that repeats the run.
// docs/explanation/guided_fuzzing.md describes the method.
#pragma once

#include <cstdint>
#include <functional>
#include <optional>

#include "sim/scenario/draft.hpp"
#include "sim/search/fuzz/draw.hpp"
#include "sim/search/fuzz/variations.hpp"
#include "sim/search/guided/recipe.hpp"
#include "sim/world/protocol.hpp"

namespace lockstep::sim::walk {

// The name by which `fuzz --without` switches walks off.
inline constexpr const char* strategy_name = "walks";
// A turn in a larger cluster would take all the steps of a walk.
inline constexpr std::uint32_t max_nodes_of_file = 16;

using Generator = std::function<Draft(std::uint64_t seed)>;

struct Task {
  const Protocol& protocol;
  const guided::Recipe& recipe;  // from WalkGuide
  const guided::Strategies& strategies;
  Budget budget;
  // Calls the generator, and applies the campaign's settings to its scenario.
  std::function<Draft(std::uint64_t seed, const Generator&)> draw;
  bool wants_scenario = false;
  // If set, this gets the scenario whenever it has grown, in case the walk ends the process.
  std::function<void(const Json&)> save = {};
  bool has_fixed_timing = false;  // the settings fix latencies, or limit the clocks
  // A protocol without a description starts from a variation of this scenario, if there is one.
  const Variations* base = nullptr;
};

struct Result {
  Outcome outcome;
  Scenario walked;  // as far as the walk went
  // If this is set, the outcome does not count, and the caller must run this scenario instead.
  // So a finding always comes from an ordinary run.
  std::optional<Draft> scenario;
  Json report;  // for WalkGuide::learn
};

[[nodiscard]] Result perform(const Task& task, const RunOptions& options);
// Runs nothing. Throws ScenarioError if the campaign's settings fit no walk.
void try_start(const Task& task);

}  // namespace lockstep::sim::walk
