#include "sim/program/fuzz/generation.hpp"

#include <algorithm>
#include <cerrno>
#include <cstdio>
#include <sstream>
#include <stdexcept>
#include <string>
#include <system_error>
#include <utility>

#include "sim/base/process/programs.hpp"
#include "sim/hosted/administration/generator.hpp"
#include "sim/program/fuzz/programs.hpp"
#include "sim/search/fuzz/declared_limits.hpp"
#include "sim/search/fuzz/draw_programs.hpp"
#include "sim/search/fuzz/uneven_links.hpp"
#include "sim/search/guided/dense_scenario.hpp"
#include "sim/world/registry.hpp"

namespace lockstep::sim {
namespace {

Json generated_scenario(const CampaignPlan& plan, std::uint64_t seed) {
  const Protocol& protocol = protocol_named(plan.protocol);
  if (!plan.programs.empty())
    return draw_program_faults(*plan.base, plan.programs, seed, plan.budget);
  if (plan.byzzfuzz) return draw_byzzfuzz(protocol, plan.base, *plan.byzzfuzz, seed, plan.budget);
  if (!plan.base && plan.budget == Budget::majority && tests_uneven_links(protocol, seed))
    return draw_uneven_links(protocol, seed);
  return plan.base ? draw_around(*plan.base, seed, plan.budget)
                   : draw_by_any_method(protocol, seed, plan.budget);
}

// Without the requests that the user has switched off, and within the protocol's limits.
Json restricted(Json scenario, const CampaignPlan& plan) {
  const ProtocolFormat& format = protocol_named(plan.protocol).format;
  for (const std::string& kind : plan.strategies.without)
    hosted::remove_administration(scenario, format.definition->description(), kind);
  return with_declared_limits(std::move(scenario), format);
}

// The walk may end or hang its process, so a worker performs it, and saves each stage of the
// scenario as a line.
Json walked_scenario(const CampaignPlan& plan, const guided::Recipe& recipe) {
  const ScratchFile stages;
  const auto save = [&](const Json& scenario) {
    if (dprintf(stages.descriptor(), "%s\n", scenario.dump().c_str()) < 0)
      throw std::system_error(errno, std::generic_category(), "cannot save the scenario of a walk");
  };
  const auto work = [&](const std::string&) {
    RunOptions options;
    options.search_steps = campaign_search_steps;
    options.tests_shared_state = false;
    return perform_walk(plan, recipe, options, true, save).scenario.dump();
  };
  WorkerPool pool(work, 1, worker_limits(plan.patience, false));
  pool.give(0, "");
  std::optional<WorkerAnswer> answer;
  while (!answer) answer = pool.take(std::chrono::milliseconds(200));
  if (answer->kind == WorkerAnswer::Kind::answered) return Json::parse(answer->text);
  std::string last;
  std::istringstream lines(stages.content());
  for (std::string line; std::getline(lines, line) && !lines.eof();) last = line;
  if (last.empty())
    throw std::runtime_error("the walk failed before its first step: " + answer->text);
  return Json::parse(last);
}

}  // namespace

// Epochs send operations of their own, which would ignore the operations that --set has chosen.
guided::Strategies strategies_of(const CampaignPlan& plan) {
  guided::Strategies strategies = plan.strategies;
  for (const auto& [path, value] : plan.settings.overrides) {
    if (!path.starts_with("workload")) continue;
    strategies.needs_clients = true;
    if (path == "workload" || path.starts_with("workload.mix") || path == "workload.preset")
      strategies.without.emplace_back("epochs");
  }
  return strategies;
}

std::string obstacle_to_walks(const CampaignPlan& plan) {
  if (plan.base) return "a walk does not start from a scenario file";
  if (plan.byzzfuzz) return "a walk has no rounds for --byzzfuzz";
  for (const std::string& name : plan.strategies.without) {
    if (name == walk::strategy_name || name == "dense")
      return "--without " + name + " excludes walks";
  }
  for (const auto& [path, value] : plan.settings.overrides) {
    const std::string key = path.substr(0, path.find('.'));
    if (key != "nodes" && key != "kinds" && key != "config")
      return "a walk chooses '" + key + "' itself, so --set cannot fix it";
  }
  return {};
}

walk::Result perform_walk(const CampaignPlan& plan, const guided::Recipe& recipe,
                          const RunOptions& options, bool wants_scenario,
                          std::function<void(const Json&)> save) {
  const auto draw = [&](std::uint64_t seed, const walk::Generator& generate) {
    return plan.settings.draw(seed,
                              [&](std::uint64_t one) { return restricted(generate(one), plan); });
  };
  return walk::perform({protocol_named(plan.protocol), recipe, plan.strategies, plan.budget, draw,
                        wants_scenario, std::move(save)},
                       options);
}

Json drawn_scenario(const CampaignPlan& plan, std::uint64_t seed) {
  return plan.settings.draw(
      seed, [&](std::uint64_t one) { return restricted(generated_scenario(plan, one), plan); });
}

bool is_guided(const CampaignPlan& plan) {
  if (plan.strategies.only_walks) return true;
  return !plan.base && !plan.byzzfuzz && !is_built_in(plan.protocol) &&
         protocol_named(plan.protocol).format.definition != nullptr &&
         plan.strategies.has(guided::Strategy::dense);
}

Json scenario_of(const CampaignPlan& plan, const guided::Recipe& recipe) {
  if (recipe.method == guided::Recipe::Method::broad) return drawn_scenario(plan, recipe.seed);
  if (recipe.method == guided::Recipe::Method::walk) return walked_scenario(plan, recipe);
  guided::Recipe attempt = recipe;
  return plan.settings.draw(recipe.seed, [&](std::uint64_t seed) {
    attempt.seed = seed;
    // The values of --set may fit no continuation of this parent.
    if (seed != recipe.seed && !recipe.parent.empty())
      attempt.method = guided::Recipe::Method::dense;
    return restricted(guided::draw_dense(protocol_named(plan.protocol), attempt,
                                         strategies_of(plan), plan.budget),
                      plan);
  });
}

Json scenario_of(const CampaignPlan& plan, const Finding& finding) {
  Json scenario = finding.scenario;
  try {
    if (scenario.is_null() && !finding.first_seed) scenario = scenario_of(plan, finding.recipe);
  } catch (const std::exception&) {
    return nullptr;  // the finding is this error
  }
  if (!scenario.is_null()) scenario["why"] = finding.end.rule + ": " + finding.end.text;
  return scenario;
}

}  // namespace lockstep::sim
