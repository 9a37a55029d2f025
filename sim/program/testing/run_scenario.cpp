#include <fmt/format.h>

#include <optional>
#include <utility>

#include "sim/program/results/recording.hpp"
#include "sim/program/run/causal_chain.hpp"
#include "sim/program/run/execute.hpp"
#include "sim/program/testing/lockstep_testing.hpp"
#include "sim/program/testing/test_program.hpp"
#include "sim/scenario/parse.hpp"

namespace lockstep::author {
namespace {

// Tracing slows a run down, so only a run that has failed is repeated with a trace.
std::string steps_before_violation(const sim::Scenario& scenario) {
  sim::Recording recording(sim::default_trace_steps);
  sim::RunOptions options;
  options.listener = [&](sim::TraceLine&& line) { recording(std::move(line)); };
  const sim::Outcome outcome = sim::execute(scenario, sim::FabricKind::loop, options);
  return sim::causal_chain(scenario, recording, outcome);
}

RunResult result_of(const sim::Scenario& scenario) {
  const sim::Outcome outcome = sim::execute(scenario, sim::FabricKind::loop);
  RunResult result;
  result.verdict = name_of(outcome.verdict);
  for (const sim::Violation& violation : outcome.violations)
    result.violated.push_back(violation.rule);
  result.metrics.insert(outcome.figures.begin(), outcome.figures.end());
  if (outcome.verdict == sim::RunVerdict::violated)
    result.explanation = steps_before_violation(scenario);
  for (const std::string& reason : outcome.reasons) result.explanation += reason + '\n';
  result.explanation += fmt::format("verdict: {}  digest: {}  seed: {}\n", result.verdict,
                                    sim::digest_text(outcome.digest), scenario.seed);
  return result;
}

}  // namespace

RunResult run_scenario(const std::string& file, const std::vector<std::string>& settings,
                       const char* caller) {
  add_registered_protocols();
  const std::string path = path_beside(caller, file);
  return result_of(sim::load_scenario(path, sim::overrides_from(path, settings, std::nullopt)));
}

RunResult run_scenario(const ScenarioText& scenario, const std::vector<std::string>& settings,
                       const char* caller) {
  add_registered_protocols();
  const std::string name = path_beside(caller, "ScenarioText");
  return result_of(
      sim::parse_scenario(name, scenario.json, sim::overrides_from(name, settings, std::nullopt)));
}

}  // namespace lockstep::author
