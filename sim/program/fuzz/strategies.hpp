// The strategies of a campaign: which of them apply to its subject, and why the others do not.
#pragma once

#include <memory>
#include <string>
#include <vector>

#include "sim/program/fuzz/campaign.hpp"
#include "sim/program/fuzz/strategy.hpp"

namespace lockstep::sim {

// All strategies, in the order in which a seed is offered to them. The plan must outlive them.
[[nodiscard]] std::vector<std::unique_ptr<Strategy>> all_strategies(const CampaignPlan& plan);

// Why the campaign can have no such runs, or an empty string.
[[nodiscard]] std::string obstacle_to_dense_runs(const CampaignPlan& plan);
[[nodiscard]] std::string obstacle_to_crash_points(const CampaignPlan& plan);
[[nodiscard]] bool has_dense_runs(const CampaignPlan& plan);
// The switches for the generators of dense runs and walks.
[[nodiscard]] guided::Strategies strategies_of(const CampaignPlan& plan);
// Whether a fixed value forbids the short hops and early timers with which walks save steps.
[[nodiscard]] bool fixes_timing(const CampaignPlan& plan);

// {"used": {KIND: runs}, "skipped": {KIND: reason}}.
[[nodiscard]] Json strategy_report(const CampaignPlan& plan, const CampaignResult& result);
[[nodiscard]] std::string used_strategies_text(const Json& report);
[[nodiscard]] std::string skipped_strategies_text(const Json& report);

}  // namespace lockstep::sim
