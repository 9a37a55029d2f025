// Gives each seed of a campaign to one of the strategies that apply, and lets the strategies learn
// from the results.
//
// A recipe depends only on results that are a fixed number of seeds old. A campaign therefore runs
// the same scenarios with any number of jobs.
#pragma once

#include <cstdint>
#include <deque>
#include <optional>

#include "sim/program/fuzz/campaign.hpp"
#include "sim/program/fuzz/crash_points.hpp"
#include "sim/search/guided/guide.hpp"
#include "sim/search/walk/walk_guide.hpp"

namespace lockstep::sim {

class StrategyScheduler {
 public:
  explicit StrategyScheduler(const CampaignPlan& plan);

  // If false, add() does nothing, and the order of the results does not matter.
  [[nodiscard]] bool learns() const { return dense_ || walks_ || crash_points_; }
  // Learns from a run of an earlier campaign. REQUIRES: no call of next() yet.
  void resume(Duration pace, guided::Feedback feedback);
  // False while the next recipe depends on a result that is missing.
  [[nodiscard]] bool ready() const;
  // REQUIRES: ready().
  [[nodiscard]] guided::Recipe next(std::uint64_t seed);
  // Call this once for each recipe, in the order of next(). Walks and crash points have reports.
  void add(const guided::Recipe& recipe, guided::Feedback feedback, Json report);

 private:
  struct Result {
    guided::Recipe recipe;
    guided::Feedback feedback;
    Json report;
  };
  // Holds results back until they are old enough.
  struct Backlog {
    std::uint64_t issued = 0, learnt = 0;
    std::deque<Result> recent;

    [[nodiscard]] std::uint64_t needed() const;
    [[nodiscard]] bool ready() const { return learnt + recent.size() >= needed(); }
    [[nodiscard]] std::optional<Result> take_due();
  };
  struct Cost {
    std::uint64_t runs = 0, steps = 0;

    void add(const guided::Feedback& feedback);
    [[nodiscard]] std::uint64_t mean() const { return runs == 0 ? 0 : steps / runs; }
    // Setting up a run takes about as long as 50 steps.
    [[nodiscard]] std::uint64_t with_setup() const { return 50 + (steps + 200) / (runs + 1); }
  };

  [[nodiscard]] std::optional<guided::Recipe> next_walk(std::uint64_t seed);
  [[nodiscard]] guided::Recipe next_for_servers(std::uint64_t seed);
  [[nodiscard]] guided::Recipe next_dense_or_broad(std::uint64_t seed);
  [[nodiscard]] bool chooses_walk(std::uint64_t seed, Dice& dice) const;
  [[nodiscard]] bool chooses_broad(std::uint64_t seed, Dice& dice) const;

  const CampaignPlan& plan_;
  std::optional<guided::Guide> dense_;
  std::optional<walk::WalkGuide> walks_;
  std::optional<CrashPointOrder> crash_points_;
  bool prefers_broad_ = false;
  std::uint64_t walk_percent_ = 0;  // of all steps
  Backlog all_runs_, other_runs_;   // the second one has no walks
  Cost walk_cost_, other_cost_, broad_cost_, dense_cost_;
};

}  // namespace lockstep::sim
