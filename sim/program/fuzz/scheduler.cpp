#include "sim/program/fuzz/scheduler.hpp"

#include <algorithm>
#include <array>
#include <utility>

#include "core/base/check.hpp"
#include "sim/program/fuzz/generation.hpp"
#include "sim/program/fuzz/strategies.hpp"
#include "sim/world/registry.hpp"

namespace lockstep::sim {
namespace {

// Until then, fresh runs find bugs sooner than continued runs and walks.
constexpr std::uint64_t warm_up_seeds = 128;

// Split rounds suit a Byzantine protocol better, and without network faults a walk can cut no
// broadcast in half.
std::uint64_t walk_percent_for(const FaultModel& model) {
  const bool separates =
      std::ranges::any_of(std::array{"partition", "cut", "clog", "lose", "restart"},
                          [&](const char* kind) { return model.allows(kind); });
  return separates && !model.protocol().format.byzantine ? 50 : 20;
}

// The seeds that a campaign of mostly broad runs gives to the other strategies. Byzantine rounds
// use the odd seeds, and uneven links use some multiples of 8.
bool is_spare_seed(std::uint64_t seed) { return seed % 8 == 4; }

}  // namespace

// The lag grows, so that a short campaign learns early and a long one keeps many jobs busy.
std::uint64_t StrategyScheduler::Backlog::needed() const {
  return issued - std::min(issued, std::clamp<std::uint64_t>(issued / 8, 8, 2048));
}

auto StrategyScheduler::Backlog::take_due() -> std::optional<Result> {
  if (learnt >= needed()) return std::nullopt;
  Result oldest = std::move(recent.front());
  recent.pop_front();
  ++learnt;
  return oldest;
}

void StrategyScheduler::Cost::add(const guided::Feedback& feedback) {
  ++runs;
  steps += feedback.steps;
}

StrategyScheduler::StrategyScheduler(const CampaignPlan& plan) : plan_(plan) {
  const auto& definition = protocol_named(plan.protocol).format.definition;
  if (has_dense_runs(plan)) dense_.emplace(definition->description(), strategies_of(plan));
  if (obstacle_to_walks(plan).empty()) {
    walks_.emplace(plan.strategies);
    walk_percent_ = walk_percent_for(fault_model_of(plan));
  }
  if (plan.crash_points) crash_points_.emplace(*plan.crash_points);
  // Such protocols tune the broad generator to reach all of their coverage conditions.
  prefers_broad_ = (!definition || (is_built_in(plan.protocol) && !plan.base)) &&
                   plan.strategies.has(guided::Strategy::broad);
}

void StrategyScheduler::resume(Duration pace, guided::Feedback feedback) {
  check(other_runs_.issued == 0, "earlier campaigns come before the first recipe");
  dense_cost_.add(feedback);
  if (dense_) dense_->resume(pace, std::move(feedback));
}

bool StrategyScheduler::ready() const { return all_runs_.ready() && other_runs_.ready(); }

guided::Recipe StrategyScheduler::next(std::uint64_t seed) {
  check(ready(), "a recipe waits for the results that it depends on");
  if (crash_points_) return next_for_servers(seed);
  if (auto walk = walks_ ? next_walk(seed) : std::nullopt) return *std::move(walk);
  return dense_ ? next_dense_or_broad(seed) : guided::Recipe{seed};
}

void StrategyScheduler::add(const guided::Recipe& recipe, guided::Feedback feedback, Json report) {
  if (walks_ || crash_points_)
    all_runs_.recent.push_back({recipe, {feedback.steps}, std::move(report)});
  if (dense_ && recipe.method != guided::Recipe::Method::walk)
    other_runs_.recent.push_back({recipe, std::move(feedback), Json()});
}

std::optional<guided::Recipe> StrategyScheduler::next_walk(std::uint64_t seed) {
  while (const auto result = all_runs_.take_due()) {
    const bool walked = result->recipe.method == guided::Recipe::Method::walk;
    (walked ? walk_cost_ : other_cost_).add(result->feedback);
    if (walked) walks_->learn(result->recipe, result->report);
  }
  ++all_runs_.issued;
  Dice dice(mix_seed(seed, 0x77616C6B));
  if (!chooses_walk(seed, dice)) return std::nullopt;
  return walks_->next(seed, dice);
}

guided::Recipe StrategyScheduler::next_for_servers(std::uint64_t seed) {
  while (const auto result = all_runs_.take_due())
    crash_points_->learn(result->recipe, result->report);
  const bool takes_turn =
      ++all_runs_.issued % 2 == 0 || !plan_.strategies.has(guided::Strategy::broad);
  return (takes_turn ? crash_points_->next(seed) : std::nullopt).value_or(guided::Recipe{seed});
}

guided::Recipe StrategyScheduler::next_dense_or_broad(std::uint64_t seed) {
  while (auto result = other_runs_.take_due()) {
    const bool is_broad = result->recipe.method == guided::Recipe::Method::broad;
    (is_broad ? broad_cost_ : dense_cost_).add(result->feedback);
    dense_->learn(result->recipe, std::move(result->feedback));
  }
  ++other_runs_.issued;
  Dice dice(mix_seed(seed, 0x67756964));
  if (chooses_broad(seed, dice)) return {.seed = seed};
  return dense_->next(seed, dice, other_runs_.issued > warm_up_seeds);
}

bool StrategyScheduler::chooses_walk(std::uint64_t seed, Dice& dice) const {
  if (plan_.strategies.only_walks) return true;
  if (all_runs_.issued <= warm_up_seeds) return false;
  if (prefers_broad_) return is_spare_seed(seed) && (!dense_ || dice.one_in(2));
  const std::uint64_t own = walk_percent_ * other_cost_.with_setup();
  const std::uint64_t rest = (100 - walk_percent_) * walk_cost_.with_setup();
  return dice.below(1000) < std::clamp<std::uint64_t>(1000 * own / (own + rest), 100, 850);
}

// Broad runs are long. They get about an eighth of the steps, and at least one seed in 64. Only
// variations have the faults and requests of a scenario file, so they get the first seed and at
// least one in 8.
bool StrategyScheduler::chooses_broad(std::uint64_t seed, Dice& dice) const {
  if (!plan_.strategies.has(guided::Strategy::broad)) return false;
  if (prefers_broad_) return other_runs_.issued <= warm_up_seeds || !is_spare_seed(seed);
  if (plan_.base && other_runs_.issued == 1) return true;
  const std::uint64_t rarity = 1 + 7 * broad_cost_.mean() / (1 + dense_cost_.mean());
  return dice.one_in(
      static_cast<std::uint32_t>(std::clamp<std::uint64_t>(rarity, 5, plan_.base ? 8 : 64)));
}

}  // namespace lockstep::sim
