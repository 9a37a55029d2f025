// A campaign on GNU Parallel or Slurm. This process replays the corpus. The engine then runs the
// shards, each an independent campaign on its own range of seeds, and this process merges them in
// order. The result depends on the number of shards, but not on the hosts.
#pragma once

#include "sim/program/fuzz/campaign.hpp"
#include "sim/program/fuzz/flags.hpp"

namespace lockstep::sim {

// Throws EngineError and OutputError.
[[nodiscard]] CampaignResult run_distributed_campaign(const CampaignPlan& plan,
                                                      const FuzzFlags& flags,
                                                      const CampaignEvents& events);

}  // namespace lockstep::sim
