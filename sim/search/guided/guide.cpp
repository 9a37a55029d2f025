#include "sim/search/guided/guide.hpp"

#include <algorithm>
#include <utility>

#include "core/base/check.hpp"

namespace lockstep::sim::guided {
namespace {

constexpr std::size_t max_situations = 20'000;
constexpr std::size_t max_scenario_bytes = 8192;  // continuing a scenario makes it longer
constexpr std::uint64_t warm_up = 200;            // seeds; until then, fresh runs find bugs sooner
constexpr std::uint64_t min_lag = 8, max_lag = 2048;

}  // namespace

Guide::Guide(hosted::Fuzzing fuzzing, Strategies strategies)
    : fuzzing_(std::move(fuzzing)), strategies_(std::move(strategies)) {}

// The lag grows, so that a short campaign learns early and a long one keeps many jobs busy.
std::uint64_t Guide::results_needed() const {
  return issued_ - std::min(issued_, std::clamp(issued_ / 8, min_lag, max_lag));
}

bool Guide::ready() const { return learnt_ + recent_.size() >= results_needed(); }

void Guide::add(const Recipe& recipe, Feedback feedback) {
  recent_.push_back({recipe.method, recipe.pace, std::move(feedback)});
}

Recipe Guide::next(std::uint64_t seed) {
  check(ready(), "a recipe waits for the results that it depends on");
  for (; learnt_ < results_needed(); ++learnt_) {
    learn(std::move(recent_.front()));
    recent_.pop_front();
  }
  ++issued_;
  Dice dice(mix_seed(seed, 0x67756964));
  if (draws_broad(dice)) return {.seed = seed};
  if (issued_ <= warm_up || situations_.empty() || !dice.one_in(3))
    return {.seed = seed, .method = Recipe::Method::dense, .pace = draw_pace(dice)};
  Situation& rare = draw_rare_situation(dice);
  ++rare.runs;
  return {.seed = seed,
          .method = Recipe::Method::continued,
          .pace = rare.pace,
          .parent = *rare.scenario,
          .branch = rare.moment};
}

void Guide::learn(Result result) {
  Feedback& feedback = result.feedback;
  Cost& cost = result.method == Recipe::Method::broad ? broad_cost_ : dense_cost_;
  ++cost.runs;
  cost.steps += feedback.steps;
  for (const Duration timeout : feedback.observation.timeouts) {
    if (timeout <= fuzzing_.timescale * 8 && strategies_.has(Strategy::timers))
      ++timeouts_[timeout];
  }
  if (!strategies_.has(Strategy::feedback) || feedback.scenario.empty() ||
      feedback.scenario.size() > max_scenario_bytes)
    return;
  const auto scenario = std::make_shared<const std::string>(std::move(feedback.scenario));
  for (const auto& [hash, moment] : feedback.observation.situations) {
    if (situations_.size() == max_situations && !index_.contains(hash)) continue;
    const auto [entry, is_new] = index_.try_emplace(hash, situations_.size());
    if (is_new) situations_.emplace_back();
    Situation& situation = situations_[entry->second];
    // A fresh run replaces the kept one, so that a campaign does not stay with its first runs.
    if (is_new || result.method == Recipe::Method::dense || moment.at < situation.moment.at)
      situation = {scenario, moment, result.pace, situation.runs};
    ++situation.runs;
  }
}

// Broad runs are long. They get about a fifth of the steps, and at least one seed in 64.
bool Guide::draws_broad(Dice& dice) const {
  if (!strategies_.has(Strategy::broad)) return false;
  const std::uint64_t rarity = 1 + 4 * broad_cost_.mean() / dense_cost_.mean();
  return dice.one_in(static_cast<std::uint32_t>(std::clamp<std::uint64_t>(rarity, 5, 64)));
}

// Either a few round trips, in which messages race, or one of the protocol's timeouts.
Duration Guide::draw_pace(Dice& dice) const {
  if (dice.one_in(4)) return std::min(fuzzing_.latency * 4, fuzzing_.timescale);
  if (timeouts_.empty()) return fuzzing_.timescale;
  std::vector<Duration> timeouts;
  std::vector<std::uint32_t> weights;
  for (const auto& [timeout, runs] : timeouts_) {
    timeouts.push_back(timeout);
    weights.push_back(timeout > fuzzing_.timescale * 2 ? runs / 4 + 1 : runs);
  }
  return timeouts[dice.weighted(weights)];
}

Guide::Situation& Guide::draw_rare_situation(Dice& dice) {
  constexpr int contestants = 8;
  Situation* rarest = nullptr;
  for (int i = 0; i < contestants; ++i) {
    Situation& other = situations_[dice.below(static_cast<std::uint32_t>(situations_.size()))];
    if (rarest == nullptr || other.runs < rarest->runs) rarest = &other;
  }
  return *rarest;
}

}  // namespace lockstep::sim::guided
