// The result of one shard of a campaign, on its way to the process that merges the shards.
#pragma once

#include <filesystem>
#include <vector>

#include "sim/program/fuzz/campaign.hpp"

namespace lockstep::sim {

// Runs the campaign, and writes its result, with its findings and its new runs for the corpus.
// Meanwhile it keeps the result so far beside `file` (shard_folder.hpp), in case it is killed.
// Returns false if it was interrupted. Throws OutputError.
[[nodiscard]] bool run_campaign_shard(const CampaignPlan& plan, const std::filesystem::path& file);

// Whether this is exactly what run_campaign_shard() wrote. Only such a result may be merged.
[[nodiscard]] bool is_intact_shard(Json shard);

// Adds the shard to the total and to the plan's corpus, and reports its findings.
void merge_campaign_shard(const Json& shard, const CampaignPlan& plan, const CampaignEvents& events,
                          CampaignResult& total);

// Reports the findings that the first attempt at a shard lacks, and another one has.
void merge_other_attempts(const std::vector<Json>& attempts, const CampaignEvents& events,
                          CampaignResult& total);

// The findings whose scenarios the shard has kept.
[[nodiscard]] std::vector<Finding> findings_of_shard(const Json& shard);

}  // namespace lockstep::sim
