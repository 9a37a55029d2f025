// Reads what a campaign tests: a protocol or a scenario file, and the values that are fixed in all
// of its runs. Equivalent command lines give equal plans.
#pragma once

#include "sim/program/fuzz/campaign.hpp"
#include "sim/program/fuzz/flags.hpp"
#include "sim/world/subject.hpp"

namespace lockstep::sim {

// Sets the plan's protocol, scenario, settings and strict mode. Throws BadUsage and ScenarioError.
void read_subject(const FuzzFlags& flags, CampaignPlan& plan);

[[nodiscard]] const Subject& subject_of(const CampaignPlan& plan);
// Whether runs are so expensive that each of them counts.
[[nodiscard]] inline bool has_few_runs(const CampaignPlan& plan) {
  return subject_of(plan).run_cost > RunCost::low;
}

}  // namespace lockstep::sim
