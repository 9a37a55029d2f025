#include "sim/program/fuzz/scheduler.hpp"

#include <algorithm>
#include <optional>
#include <utility>

#include "core/base/check.hpp"

namespace lockstep::sim {

// The lag grows, so that a short campaign learns early and a long one keeps many jobs busy.
std::uint64_t StrategyScheduler::Entry::needed() const {
  if (!strategy->learns()) return 0;
  return offers - std::min(offers, std::clamp<std::uint64_t>(offers / 8, 8, 2048));
}

StrategyScheduler::StrategyScheduler(std::vector<std::unique_ptr<Strategy>> strategies) {
  std::erase_if(strategies, [](const auto& one) { return !one->obstacle().empty(); });
  check(!strategies.empty(), "a campaign has a strategy");
  entries_ = std::vector<Entry>(strategies.size());
  for (std::size_t i = 0; i < strategies.size(); ++i)
    entries_[i].strategy = std::move(strategies[i]);
}

bool StrategyScheduler::learns() const {
  return std::ranges::any_of(entries_, [](const Entry& one) { return one.strategy->learns(); });
}

void StrategyScheduler::resume(Duration pace, const guided::Feedback& feedback) {
  check(entries_.front().offers == 0, "earlier campaigns come before the first recipe");
  for (Entry& entry : entries_) entry.strategy->resume(pace, feedback);
}

bool StrategyScheduler::ready() const {
  return std::ranges::all_of(
      entries_, [](const Entry& one) { return one.learnt + one.recent.size() >= one.needed(); });
}

guided::Recipe StrategyScheduler::next(std::uint64_t seed) {
  check(ready(), "a recipe waits for the results that it depends on");
  std::optional<guided::Recipe> recipe;
  for (Entry& entry : entries_) {
    for (; entry.learnt < entry.needed(); ++entry.learnt) {
      entry.strategy->learn(*entry.recent.front());
      entry.recent.pop_front();
    }
    recipe = entry.strategy->next({.seed = seed, .number = ++entry.offers});
    if (recipe) break;
  }
  check(recipe.has_value(), "some strategy takes each seed");
  return std::move(recipe).value();
}

// The seed was offered to the strategy that took it, and to those before that one.
std::string StrategyScheduler::add(FinishedRun run) {
  const auto shared = std::make_shared<const FinishedRun>(std::move(run));
  std::string kind;
  for (Entry& entry : entries_) {
    if (entry.strategy->learns()) entry.recent.push_back(shared);
    kind = entry.strategy->kind_of(*shared);
    if (!kind.empty()) break;
  }
  check(!kind.empty(), "a run belongs to the strategy that chose it");
  return kind;
}

}  // namespace lockstep::sim
