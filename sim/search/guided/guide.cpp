#include "sim/search/guided/guide.hpp"

#include <algorithm>
#include <utility>

namespace lockstep::sim::guided {
namespace {

constexpr std::size_t max_situations = 20'000;
constexpr std::uint64_t wear_of_reaching = 4;  // continuing counts 1

}  // namespace

// Epochs suit protocols that serve one request after another.
Guide::Guide(const hosted::Description& description, Strategies strategies)
    : fuzzing_(description.fuzzing),
      epochs_in_six_(description.service ? 4 : 2),
      strategies_(std::move(strategies)) {}

void Guide::resume(Duration pace, const Feedback& feedback) {
  resumed_ = true;
  learn({.method = Recipe::Method::dense, .pace = pace}, feedback);
}

Recipe Guide::next(std::uint64_t seed, Dice& dice, bool is_warm) {
  Recipe recipe{.seed = seed, .method = Recipe::Method::dense, .traits = traits_};
  recipe.pace = draw_pace(dice);
  recipe.timeout = draw_timeout(dice);
  recipe.is_warm = resumed_ || is_warm;
  if (recipe.is_warm && !situations_.empty() && dice.one_in(4)) {
    Situation& rare = draw_rare_situation(dice);
    ++rare.wear;
    recipe.method = Recipe::Method::continued;
    recipe.parent = *rare.scenario;
    recipe.pace = rare.pace;
    recipe.branch = rare.moment;
  } else if (runs_ > 0 && strategies_.has(Strategy::epochs) && dice.below(6) < epochs_in_six_) {
    recipe.method = Recipe::Method::epochs;
  }
  return recipe;
}

void Guide::learn(const Recipe& recipe, const Feedback& feedback) {
  ++runs_;
  if (recipe.method != Recipe::Method::broad) ++dense_runs_;
  learn_traits(feedback.observation.traits);
  for (const Duration timeout : feedback.observation.timeouts) {
    if (timeout <= fuzzing_.timescale * 8 && strategies_.has(Strategy::timers))
      ++timeouts_[timeout];
  }
  if (!strategies_.has(Strategy::feedback) || !feedback.can_be_continued()) return;
  const auto scenario = std::make_shared<const std::string>(feedback.scenario);
  const bool is_continued = recipe.method == Recipe::Method::continued;
  for (const auto& [hash, moment] : feedback.observation.situations) {
    if (is_continued && moment.at <= recipe.branch.at) continue;
    if (situations_.size() == max_situations && !index_.contains(hash)) continue;
    const auto [entry, is_new] = index_.try_emplace(hash, situations_.size());
    if (is_new) situations_.emplace_back();
    Situation& situation = situations_[entry->second];
    // A fresh run replaces the kept one, so that a campaign does not stay with its first runs.
    if (is_new || !is_continued || moment.at < situation.moment.at)
      situation = {scenario, moment, recipe.pace, situation.wear};
    situation.wear += wear_of_reaching;
  }
}

void Guide::learn_traits(const Traits& seen) {
  traits_.sends_at_start = traits_.sends_at_start || seen.sends_at_start;
  for (std::size_t rank = 0; rank < seen.phases.size(); ++rank) {
    if (!phase_ranks_.contains(seen.phases[rank])) traits_.phases.push_back(seen.phases[rank]);
    phase_ranks_[seen.phases[rank]].add(rank * 1000);
  }
  std::uint32_t most = 0;
  for (const std::string& phase : seen.opening_phases) ++openings_[phase];
  for (const auto& [phase, runs] : openings_) most = std::max(most, runs);
  // A traitor can provoke almost any message in the first round, but seldom does.
  traits_.opening_phases.clear();
  for (const auto& [phase, runs] : openings_) {
    if (runs * 4 >= most) traits_.opening_phases.insert(phase);
  }
  std::ranges::stable_sort(traits_.phases, {}, [&](const std::string& phase) {
    return std::pair(!traits_.opening_phases.contains(phase), phase_ranks_.at(phase).value());
  });
}

// Either a few round trips, in which messages race, or one of the protocol's timeouts. A single
// timer may be a tick, of which the protocol counts many.
Duration Guide::draw_pace(Dice& dice) const {
  if (dice.one_in(4)) return std::min(fuzzing_.latency * 4, fuzzing_.timescale);
  if (timeouts_.empty() || (timeouts_.size() == 1 && dice.one_in(2))) return fuzzing_.timescale;
  std::vector<Duration> timeouts;
  std::vector<std::uint32_t> weights;
  for (const auto& [timeout, runs] : timeouts_) {
    timeouts.push_back(timeout);
    weights.push_back(timeout > fuzzing_.timescale * 2 ? runs / 4 + 1 : runs);
  }
  return timeouts[dice.weighted(weights)];
}

// Usually the longest timeout that many runs set, because the shorter ones tend to be heartbeats.
Duration Guide::draw_timeout(Dice& dice) const {
  if (dice.one_in(timeouts_.size() == 1 ? 2 : 8)) return fuzzing_.timescale;
  if (dice.one_in(8)) return draw_pace(dice);
  const auto common = std::find_if(timeouts_.rbegin(), timeouts_.rend(), [&](const auto& timeout) {
    return timeout.second >= dense_runs_ / 2;
  });
  return common == timeouts_.rend() ? draw_pace(dice) : common->first;
}

Guide::Situation& Guide::draw_rare_situation(Dice& dice) {
  const int contestants = dice.pick({16, 64});
  // Messages vary with the order of requests, so a rare record or notice is the stronger sign.
  const auto rank = [](const Situation& one) {
    return one.wear * (one.moment.changes_state ? 1 : 4);
  };
  Situation* rarest = nullptr;
  for (int i = 0; i < contestants; ++i) {
    Situation& other = situations_[dice.below(static_cast<std::uint32_t>(situations_.size()))];
    if (rarest == nullptr || rank(other) < rank(*rarest)) rarest = &other;
  }
  return *rarest;
}

}  // namespace lockstep::sim::guided
