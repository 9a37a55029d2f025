// A campaign on GNU Parallel or Slurm. This process replays the corpus. The engine then runs the
// shards, each an independent campaign on its own range of seeds, and this process merges them in
// order. The result depends on the number of shards, but not on the hosts. Shards that have
// finished in an earlier call are merged without running again.
#pragma once

#include "sim/program/fuzz/campaign.hpp"
#include "sim/program/fuzz/flags.hpp"
#include "sim/program/fuzz/shard_folder.hpp"

namespace lockstep::sim {

// Saves the findings in the abandoned folders as scenario files, and adds a warning for each
// folder.
void warn_of_unmerged_findings(const ShardFolder& folder, Remarks& remarks);

// Throws EngineError and OutputError.
[[nodiscard]] CampaignResult run_distributed_campaign(const CampaignPlan& plan,
                                                      const FuzzFlags& flags, ShardFolder& folder,
                                                      const CampaignEvents& events);

}  // namespace lockstep::sim
