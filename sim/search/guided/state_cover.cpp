#include "sim/search/guided/state_cover.hpp"

#include <algorithm>
#include <utility>

namespace lockstep::sim::guided {
namespace {

constexpr std::size_t max_covered_states = 20'000;

}  // namespace

void StateCover::offer(CoveringRun run) {
  const auto is_new = [this](std::uint64_t state) { return !reached_by_.contains(state); };
  if (states() >= max_covered_states || std::ranges::none_of(run.states, is_new)) return;
  add(std::move(run));
  if (runs_.size() > 2 * max_runs) reduce();
}

void StateCover::add(CoveringRun run) {
  for (const std::uint64_t state : run.states) ++reached_by_[state];
  runs_.push_back(std::move(run));
}

void StateCover::reduce() {
  const auto is_released = [](const CoveringRun& run) { return run.states.empty(); };
  std::stable_sort(runs_.begin(), runs_.end(),
                   [](const auto& a, const auto& b) { return a.states.size() < b.states.size(); });
  for (CoveringRun& run : runs_) {
    if (own_states(run) == 0) release(run);
  }
  std::erase_if(runs_, is_released);
  if (runs_.size() <= max_runs) return;
  std::vector<std::pair<std::size_t, std::size_t>> ranks;  // own states and index
  for (std::size_t i = 0; i < runs_.size(); ++i) ranks.emplace_back(own_states(runs_[i]), i);
  std::sort(ranks.begin(), ranks.end());
  for (std::size_t i = 0; i < runs_.size() - max_runs; ++i) release(runs_[ranks[i].second]);
  std::erase_if(runs_, is_released);
}

std::size_t StateCover::own_states(const CoveringRun& run) const {
  return static_cast<std::size_t>(std::ranges::count_if(
      run.states, [this](std::uint64_t state) { return reached_by_.at(state) == 1; }));
}

void StateCover::release(CoveringRun& run) {
  for (const std::uint64_t state : run.states) --reached_by_.at(state);
  run.states.clear();
}

}  // namespace lockstep::sim::guided
