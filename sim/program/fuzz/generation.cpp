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
#include "sim/program/fuzz/crash_points.hpp"
#include "sim/program/fuzz/programs.hpp"
#include "sim/program/fuzz/strategies.hpp"
#include "sim/program/fuzz/subject.hpp"
#include "sim/scenario/fault_bound.hpp"
#include "sim/search/fuzz/draw_programs.hpp"
#include "sim/search/fuzz/uneven_links.hpp"
#include "sim/search/guided/dense_scenario.hpp"
#include "sim/world/registry.hpp"

namespace lockstep::sim {
namespace {

Json generated_scenario(const CampaignPlan& plan, const Protocol& protocol, std::uint64_t seed) {
  if (plan.byzzfuzz) return draw_byzzfuzz(protocol, plan.base, *plan.byzzfuzz, seed, plan.budget);
  if (!plan.base && plan.budget == Budget::majority && tests_uneven_links(protocol, seed))
    return draw_uneven_links(protocol, seed);
  return plan.base ? draw_around(*plan.base, seed, plan.budget)
                   : draw_by_any_method(protocol, seed, plan.budget);
}

// The finding keeps the key `fuzz` as it is written, so that `shrink` obeys it.
Json program_scenario(const CampaignPlan& plan, std::uint64_t seed) {
  Json scenario = draw_program_faults(*plan.base, plan.programs, seed, plan.budget);
  if (plan.written.contains("fuzz")) scenario["fuzz"] = plan.written["fuzz"];
  return plan.settings.apply(std::move(scenario));
}

// Every scenario of a protocol passes through here. The result has the fixed values, stays within
// the fault model, and lacks the requests that the user has switched off.
Json draw_within(const CampaignPlan& plan, const FaultModel& model, bool varies_file,
                 std::uint64_t seed, const walk::Generator& generate) {
  const auto& definition = model.protocol().format.definition;
  return (varies_file ? plan.settings : guided_settings(plan)).draw(seed, [&](std::uint64_t one) {
    Json scenario = generate(one);
    for (const std::string& kind : plan.strategies.without) {
      if (definition) hosted::remove_administration(scenario, definition->description(), kind);
    }
    if (!model.is_narrowed()) return model.confine(std::move(scenario), varies_file);
    return with_adapted_deadlines(model.confine(scenario, varies_file), scenario);
  });
}

constexpr unsigned attempts_at_own_pace = 200;

// A campaign has dense runs only if its fixed values fit some scenarios of this recipe.
guided::Recipe plainest_dense_recipe(const FaultModel& model, std::uint64_t seed) {
  guided::Recipe recipe{.seed = seed, .method = guided::Recipe::Method::dense};
  recipe.pace = recipe.timeout =
      model.protocol().format.definition->description().fuzzing.timescale;
  return recipe;
}

// The task refers to all arguments.
walk::Task walk_task(const CampaignPlan& plan, const FaultModel& model,
                     const guided::Recipe& recipe, const guided::Strategies& strategies) {
  const bool varies_file = plan.base && !model.protocol().format.definition;
  const auto draw = [&plan, &model, varies_file](std::uint64_t seed,
                                                 const walk::Generator& generate) {
    return draw_within(plan, model, varies_file, seed, generate);
  };
  walk::Task task{model.protocol(), recipe, strategies, plan.budget, draw};
  task.has_fixed_timing = fixes_timing(plan);
  if (varies_file) task.base = &*plan.base;
  return task;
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
  WorkerPool pool(work, 1, worker_limits(plan.patience, subject_of(plan)));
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

FaultModel fault_model_of(const CampaignPlan& plan) {
  const Protocol& protocol = protocol_named(plan.protocol);
  if (plan.base) return FaultModel(protocol, *plan.base);
  Document fixed = Document::from_text(plan.protocol, "{}");
  for (const auto& [path, value] : plan.settings.overrides) {
    if (path.starts_with("fuzz") || (path.starts_with("config") && has_stakes(protocol.format)))
      fixed.set(path, value);
  }
  return FaultModel(protocol, fixed.json(), plan.protocol);
}

CampaignSettings guided_settings(const CampaignPlan& plan) {
  CampaignSettings settings = plan.settings;
  if (plan.kept)
    settings.overrides.insert(settings.overrides.begin(), plan.kept->begin(), plan.kept->end());
  return settings;
}

void find_misfits(CampaignPlan& plan) {
  if (guided_settings(plan).overrides.empty()) return;
  CampaignPlan trial = plan;
  trial.settings.attempts = 1000;
  const guided::Recipe recipe{.seed = 1, .method = guided::Recipe::Method::dense};
  for (const char* strategy : {"dense", walk::strategy_name}) {
    const bool walks = std::string_view(strategy) == walk::strategy_name;
    if (!(walks ? obstacle_to_walks(plan) : obstacle_to_dense_runs(plan)).empty()) continue;
    const FaultModel model = fault_model_of(plan);
    try {
      if (walks) {
        walk::try_start(walk_task(trial, model, recipe, strategies_of(plan)));
      } else {
        (void)scenario_of(trial, plainest_dense_recipe(model, recipe.seed));
      }
    } catch (const ScenarioError& error) {
      plan.misfits[strategy] = std::string("the fixed values fit no ") + error.what();
    }
  }
}

walk::Result perform_walk(const CampaignPlan& plan, const guided::Recipe& recipe,
                          const RunOptions& options, bool wants_scenario,
                          std::function<void(const Json&)> save) {
  const FaultModel model = fault_model_of(plan);
  const guided::Strategies strategies = strategies_of(plan);
  walk::Task task = walk_task(plan, model, recipe, strategies);
  task.wants_scenario = wants_scenario;
  task.save = std::move(save);
  return walk::perform(task, options);
}

Json drawn_scenario(const CampaignPlan& plan, std::uint64_t seed) {
  if (subject_of(plan).needs_scenario_file) return program_scenario(plan, seed);
  const FaultModel model = fault_model_of(plan);
  return draw_within(plan, model, plan.base.has_value(), seed, [&](std::uint64_t one) {
    return generated_scenario(plan, model.protocol(), one);
  });
}

Json scenario_of(const CampaignPlan& plan, const guided::Recipe& recipe) {
  if (is_for_crash_point(recipe)) return crash_point_scenario(plan, recipe);
  if (recipe.method == guided::Recipe::Method::broad) return drawn_scenario(plan, recipe.seed);
  if (recipe.method == guided::Recipe::Method::walk) return walked_scenario(plan, recipe);
  guided::Recipe attempt = recipe;
  const FaultModel model = fault_model_of(plan);
  unsigned attempts = 0;
  return draw_within(plan, model, false, recipe.seed, [&](std::uint64_t seed) {
    attempt.seed = seed;
    // A fixed time may be after the end of every run at this pace.
    if (++attempts == attempts_at_own_pace) attempt = plainest_dense_recipe(model, seed);
    // The values of --set may fit no continuation of this parent.
    if (seed != recipe.seed && !recipe.parent.empty())
      attempt.method = guided::Recipe::Method::dense;
    return guided::draw_dense(model.protocol(), attempt, strategies_of(plan), plan.budget);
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
