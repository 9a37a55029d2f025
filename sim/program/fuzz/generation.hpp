// From a campaign's plan and a recipe to a scenario. campaign.hpp declares the other functions.
#pragma once

#include <optional>

#include "sim/program/fuzz/campaign.hpp"
#include "sim/search/fuzz/draw_programs.hpp"
#include "sim/search/fuzz/fault_model.hpp"
#include "sim/search/walk/walk.hpp"

namespace lockstep::sim {

[[nodiscard]] FaultModel fault_model_of(const CampaignPlan& plan);
// The values that are fixed in dense runs and walks.
[[nodiscard]] CampaignSettings guided_settings(const CampaignPlan& plan);
// Sets `plan.misfits`, so that a value that does not fit a strategy does not become a finding.
void find_misfits(CampaignPlan& plan);

// Has what is the same for all runs of a campaign, so that it is parsed only once.
class Generation {
 public:
  // The plan must outlive this object, and must not change.
  explicit Generation(const CampaignPlan& plan);

  // For a walk, this runs the protocol.
  [[nodiscard]] Draft draft(const guided::Recipe& recipe);
  [[nodiscard]] walk::Result perform_walk(const guided::Recipe& recipe, const RunOptions& options,
                                          bool wants_scenario,
                                          std::function<void(const Json&)> save = {});
  // Both throw ScenarioError if the fixed values fit no such run.
  void try_walk();
  void try_dense_run();

 private:
  [[nodiscard]] Draft broad_run(std::uint64_t seed);
  [[nodiscard]] Draft dense_run(const guided::Recipe& recipe) const;
  [[nodiscard]] Json program_run(std::uint64_t seed);
  [[nodiscard]] Json walked_scenario(const guided::Recipe& recipe);
  [[nodiscard]] Draft draw_within(bool varies_file, std::uint64_t seed,
                                  const walk::Generator& generate) const;
  [[nodiscard]] walk::Task walk_task(const guided::Recipe& recipe);
  [[nodiscard]] const Variations& variations();

  const CampaignPlan& plan_;
  const FaultModel model_;
  const CampaignSettings guided_settings_;
  const guided::Strategies strategies_;
  const bool has_fixed_timing_;
  std::optional<Variations> variations_;
  std::optional<ProgramScenarios> programs_;
};

}  // namespace lockstep::sim
