// The strategies of a campaign: which of them apply to its subject, and why the others do not.
#pragma once

#include <string>
#include <string_view>

#include "sim/program/fuzz/campaign.hpp"

namespace lockstep::sim {

// The strategy that generates this run, such as "epochs".
[[nodiscard]] std::string strategy_of(const CampaignPlan& plan, const guided::Recipe& recipe);
// Why the campaign cannot use the strategy, or an empty string.
[[nodiscard]] std::string obstacle_to(const CampaignPlan& plan, std::string_view strategy);
[[nodiscard]] bool has_dense_runs(const CampaignPlan& plan);
// The switches for the generators of dense runs and walks.
[[nodiscard]] guided::Strategies strategies_of(const CampaignPlan& plan);
// Whether a fixed value forbids the short hops and early timers with which walks save steps.
[[nodiscard]] bool fixes_timing(const CampaignPlan& plan);

// {"used": {STRATEGY: runs}, "skipped": {STRATEGY: reason}}.
[[nodiscard]] Json strategy_report(const CampaignPlan& plan, const CampaignResult& result);
[[nodiscard]] std::string used_strategies_text(const Json& report);
[[nodiscard]] std::string skipped_strategies_text(const Json& report);

}  // namespace lockstep::sim
