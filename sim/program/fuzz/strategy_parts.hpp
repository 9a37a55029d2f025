// What the files strategy_*.cpp provide, and what they share: the rules by which they divide the
// seeds, and their common obstacles. Each obstacle is a reason, or an empty string.
#pragma once

#include <cstdint>
#include <initializer_list>
#include <memory>
#include <string>
#include <string_view>

#include "sim/program/fuzz/campaign.hpp"
#include "sim/program/fuzz/strategy.hpp"

namespace lockstep::sim {

[[nodiscard]] std::unique_ptr<Strategy> make_crash_point_strategy(const CampaignPlan& plan);
[[nodiscard]] std::unique_ptr<Strategy> make_walk_strategy(const CampaignPlan& plan);
[[nodiscard]] std::unique_ptr<Strategy> make_dense_strategy(const CampaignPlan& plan);
[[nodiscard]] std::unique_ptr<Strategy> make_broad_strategy(const CampaignPlan& plan);

// Until then, fresh runs find bugs sooner than continued runs and walks.
inline constexpr std::uint64_t warm_up_seeds = 128;

// Whether the protocol tunes the broad generator to reach all of its coverage conditions.
[[nodiscard]] bool prefers_broad_runs(const CampaignPlan& plan);
// The seeds that such a campaign gives to the other strategies. Byzantine rounds use the odd seeds,
// and uneven links use some multiples of 8.
[[nodiscard]] inline bool is_spare_seed(std::uint64_t seed) { return seed % 8 == 4; }

// The steps that the runs of one kind have taken.
struct StepCount {
  std::uint64_t runs = 0, steps = 0;

  void add(const guided::Feedback& feedback) {
    ++runs;
    steps += feedback.steps;
  }
  [[nodiscard]] std::uint64_t mean() const { return runs == 0 ? 0 : steps / runs; }
  // Setting up a run takes about as long as 50 steps.
  [[nodiscard]] std::uint64_t with_setup() const { return 50 + (steps + 200) / (runs + 1); }
};

// The first fixed path that overlaps one of the keys, or an empty string.
[[nodiscard]] std::string fixed_path(const CampaignPlan& plan,
                                     std::initializer_list<std::string_view> keys);
[[nodiscard]] std::string switched_off(const CampaignPlan& plan, std::string_view name);
// For a strategy that watches the nodes' steps.
[[nodiscard]] std::string obstacle_to_guidance(const CampaignPlan& plan, const std::string& name);
// Epochs and walks send operations of their own, beside those of the clients.
[[nodiscard]] std::string obstacle_to_probes(const CampaignPlan& plan);

}  // namespace lockstep::sim
