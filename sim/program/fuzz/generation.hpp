// From a campaign's plan and a recipe to a scenario. campaign.hpp declares the other functions.
#pragma once

#include "sim/program/fuzz/campaign.hpp"
#include "sim/search/walk/walk.hpp"

namespace lockstep::sim {

[[nodiscard]] guided::Strategies strategies_of(const CampaignPlan& plan);
[[nodiscard]] walk::Result perform_walk(const CampaignPlan& plan, const guided::Recipe& recipe,
                                        const RunOptions& options, bool wants_scenario,
                                        std::function<void(const Json&)> save = {});

}  // namespace lockstep::sim
