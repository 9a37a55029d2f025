#include "sim/program/sweep/engines.hpp"

#include <fmt/core.h>

#include "sim/base/process/programs.hpp"

namespace lockstep::sim {

ShardedWork work_of_sweep(const EngineTask& task) {
  const SweepShards& shards = *task.shards;
  ShardedWork work{"sweep", shards.folder(), shards.log_folder(), shards.plan().shards};
  work.command = [&task](const std::string& shard, unsigned jobs) {
    return fmt::format("{} sweep {} --shard {}/{} --jobs {}", shell_word(own_path()),
                       shell_word(task.sweep), shard, task.shards->plan().shards, jobs);
  };
  work.count_results = [&shards] { return shards.count_files(); };
  work.is_settled = [&shards] {
    const ShardSurvey found = shards.survey();
    return found.missing.size() == found.failed.size();
  };
  work.resumable = true;
  return work;
}

}  // namespace lockstep::sim
