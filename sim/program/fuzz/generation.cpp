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
#include "sim/program/fuzz/draft_settings.hpp"
#include "sim/program/fuzz/programs.hpp"
#include "sim/program/fuzz/strategies.hpp"
#include "sim/program/fuzz/subject.hpp"
#include "sim/scenario/fault_bound.hpp"
#include "sim/search/fuzz/draw_draft.hpp"
#include "sim/search/fuzz/uneven_links.hpp"
#include "sim/search/guided/dense_scenario.hpp"
#include "sim/world/registry.hpp"

namespace lockstep::sim {
namespace {

constexpr unsigned attempts_at_own_pace = 200;

// A campaign has dense runs only if its fixed values fit some scenarios of this recipe.
guided::Recipe plainest_dense_recipe(const FaultModel& model, std::uint64_t seed) {
  guided::Recipe recipe{.seed = seed, .method = guided::Recipe::Method::dense};
  recipe.pace = recipe.timeout =
      model.protocol().format.definition->description().fuzzing.timescale;
  return recipe;
}

}  // namespace

Generation::Generation(const CampaignPlan& plan)
    : plan_(plan),
      model_(fault_model_of(plan)),
      guided_settings_(guided_settings(plan)),
      strategies_(strategies_of(plan)),
      has_fixed_timing_(fixes_timing(plan)) {}

Draft Generation::draft(const guided::Recipe& recipe) {
  if (is_for_crash_point(recipe)) return draft_of(crash_point_scenario(plan_, recipe));
  if (recipe.method == guided::Recipe::Method::walk) return draft_of(walked_scenario(recipe));
  if (recipe.method != guided::Recipe::Method::broad) return dense_run(recipe);
  return subject_of(plan_).needs_scenario_file ? draft_of(program_run(recipe.seed))
                                               : broad_run(recipe.seed);
}

const Variations& Generation::variations() {
  return variations_ ? *variations_ : variations_.emplace(plan_.base.value());
}

// Every scenario of a protocol passes through here. The result has the fixed values, stays within
// the fault model, and lacks the requests that the user has switched off.
Draft Generation::draw_within(bool varies_file, std::uint64_t seed,
                              const walk::Generator& generate) const {
  const auto& definition = model_.protocol().format.definition;
  const auto confined = [&](std::uint64_t one) {
    Draft draft = generate(one);
    for (const std::string& kind : plan_.strategies.without) {
      if (definition) hosted::remove_administration(draft, definition->description(), kind);
    }
    const auto original = model_.is_narrowed() ? std::optional(draft) : std::nullopt;
    model_.confine(draft, varies_file);
    if (original) adapt_deadlines(draft, *original);
    return draft;
  };
  return draw_with_settings(varies_file ? plan_.settings : guided_settings_, seed, confined);
}

Draft Generation::broad_run(std::uint64_t seed) {
  const Protocol& protocol = model_.protocol();
  return draw_within(plan_.base.has_value(), seed, [&](std::uint64_t one) {
    if (plan_.byzzfuzz)
      return draft_of(draw_byzzfuzz(protocol, plan_.base, *plan_.byzzfuzz, one, plan_.budget));
    if (plan_.base) return variations().draw(one, plan_.budget);
    if (plan_.budget == Budget::majority && tests_uneven_links(protocol, one))
      return draft_of(draw_uneven_links(protocol, one));
    return draft_by_any_method(protocol, one, plan_.budget);
  });
}

Draft Generation::dense_run(const guided::Recipe& recipe) const {
  std::optional<guided::Recipe> other;  // for the attempts after the first
  unsigned attempts = 0;
  return draw_within(false, recipe.seed, [&](std::uint64_t seed) {
    // A fixed time may be after the end of every run at this pace.
    if (++attempts == attempts_at_own_pace) other = plainest_dense_recipe(model_, seed);
    if (attempts > 1) {
      if (!other) other = recipe;
      other->seed = seed;
      // The values of --set may fit no continuation of this parent.
      if (!recipe.parent.empty()) other->method = guided::Recipe::Method::dense;
    }
    return guided::draw_dense(model_.protocol(), other ? *other : recipe, strategies_,
                              plan_.budget);
  });
}

// The finding keeps the key `fuzz` as it is written, so that `shrink` obeys it.
Json Generation::program_run(std::uint64_t seed) {
  if (!programs_) programs_.emplace(plan_.base.value(), plan_.programs);
  Json scenario = programs_->draw(seed, plan_.budget);
  if (plan_.written.contains("fuzz")) scenario["fuzz"] = plan_.written["fuzz"];
  return plan_.settings.apply(std::move(scenario));
}

// The task refers to the recipe.
walk::Task Generation::walk_task(const guided::Recipe& recipe) {
  const bool varies_file = plan_.base && !model_.protocol().format.definition;
  const auto draw = [this, varies_file](std::uint64_t seed, const walk::Generator& generate) {
    return draw_within(varies_file, seed, generate);
  };
  walk::Task task{model_.protocol(), recipe, strategies_, plan_.budget, draw};
  task.has_fixed_timing = has_fixed_timing_;
  if (varies_file) task.base = &variations();
  return task;
}

walk::Result Generation::perform_walk(const guided::Recipe& recipe, const RunOptions& options,
                                      bool wants_scenario, std::function<void(const Json&)> save) {
  walk::Task task = walk_task(recipe);
  task.wants_scenario = wants_scenario;
  task.save = std::move(save);
  return walk::perform(task, options);
}

void Generation::try_walk() {
  const guided::Recipe recipe{.seed = 1, .method = guided::Recipe::Method::dense};
  walk::try_start(walk_task(recipe));
}

void Generation::try_dense_run() { (void)dense_run(plainest_dense_recipe(model_, 1)); }

// The walk may end or hang its process, so a worker performs it, and saves each stage of the
// scenario as a line.
Json Generation::walked_scenario(const guided::Recipe& recipe) {
  const ScratchFile stages;
  const auto save = [&](const Json& scenario) {
    if (dprintf(stages.descriptor(), "%s\n", scenario.dump().c_str()) < 0)
      throw std::system_error(errno, std::generic_category(), "cannot save the scenario of a walk");
  };
  const auto work = [&](const std::string&) {
    RunOptions options;
    options.search_steps = campaign_search_steps;
    options.tests_shared_state = false;
    return scenario_text(perform_walk(recipe, options, true, save).scenario.value());
  };
  WorkerPool pool(work, 1, worker_limits(plan_.patience, subject_of(plan_)));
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

FaultModel fault_model_of(const CampaignPlan& plan) {
  const Protocol& protocol = protocol_named(plan.protocol);
  if (plan.base) return FaultModel(protocol, *plan.base);
  Document fixed(plan.protocol, Json::object(), {});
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
  for (const char* strategy : {"dense", walk::strategy_name}) {
    const bool walks = std::string_view(strategy) == walk::strategy_name;
    if (!(walks ? obstacle_to_walks(plan) : obstacle_to_dense_runs(plan)).empty()) continue;
    Generation generation(trial);
    try {
      walks ? generation.try_walk() : generation.try_dense_run();
    } catch (const ScenarioError& error) {
      plan.misfits[strategy] = std::string("the fixed values fit no ") + error.what();
    }
  }
}

Json drawn_scenario(const CampaignPlan& plan, std::uint64_t seed) {
  return scenario_of(plan, guided::Recipe{.seed = seed});
}

Json scenario_of(const CampaignPlan& plan, const guided::Recipe& recipe) {
  return written_scenario(Generation(plan).draft(recipe));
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
