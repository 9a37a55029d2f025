// `fuzz --coverage FILE`: measures which code of a user's protocol a campaign runs, adds that of
// its shards, and reports the total.
#pragma once

#include <cstdint>
#include <filesystem>
#include <memory>
#include <string>
#include <vector>

#include "sim/hosted/maelstrom/scratch_directory.hpp"
#include "sim/program/fuzz/campaign.hpp"
#include "sim/program/fuzz/code/meter.hpp"

namespace lockstep::sim {

// Call this first, so that a campaign that is refused or killed leaves no earlier result in place.
// Throws BadUsage or OutputError if the file is no place for a result.
void clear_coverage_file(const std::filesystem::path& file);

class CodeCoverage {
 public:
  // Throws BadUsage if the subject cannot be measured.
  CodeCoverage(const CampaignPlan& plan, std::string file);

  // The environment variables that enter_worker() sets.
  [[nodiscard]] const std::vector<std::string>& variables() const { return variables_; }
  // A worker calls these before and after each run.
  void enter_worker();
  void save() const { meter_->save(); }

  // Call this after the last run of a shard.
  [[nodiscard]] Json shard_result();
  void add_shard(const Json& result);

  // Call this after the last run of the whole campaign. It writes the file, or sets problem().
  void finish(const CampaignResult& result);
  // Why there is no file, or an empty string.
  [[nodiscard]] const std::string& problem() const { return problem_; }
  [[nodiscard]] std::string text() const;
  [[nodiscard]] Json json() const;

 private:
  void read_meter();

  std::string file_, problem_;
  maelstrom::ScratchDirectory folder_;
  std::unique_ptr<code::Meter> meter_;
  std::vector<std::string> variables_;
  code::ReachedCode reached_;
  std::uint64_t lost_runs_ = 0;
  bool is_worker_ = false;
};

}  // namespace lockstep::sim
