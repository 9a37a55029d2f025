// Engines: who performs the shards of a sweep that are missing. Each only starts
// `lockstep sweep FOLDER --shard i/N` somewhere that sees the folder; what comes of it is in the
// folder, so no engine can make a verdict different.
#pragma once

#include <cstdint>
#include <filesystem>
#include <functional>
#include <optional>
#include <stdexcept>
#include <string>
#include <vector>

#include "sim/program/results/sweep/shards.hpp"

namespace lockstep::sim {

// An engine is not there, or refused. what() says which, and what to do.
struct EngineError : std::runtime_error {
  using std::runtime_error::runtime_error;
};

struct EngineTask {
  const SweepShards* shards = nullptr;
  std::string sweep;                       // the sweep's folder, absolute
  std::vector<std::uint64_t> missing;      // shards to perform; not empty
  std::optional<unsigned> jobs;            // parallel: on each host; slurm: processors of a task
  std::string hosts, hosts_file;           // parallel: --sshlogin, --sshloginfile
  std::vector<std::string> slurm_options;  // for sbatch
  bool wait = true;                        // slurm: until the job is through
  std::function<void(std::uint64_t)> done = {};      // number of shards that are there
  std::function<void(const std::string&)> say = {};  // a line for whoever waits
};

struct EngineAnswer {
  bool interrupted = false;
  std::string left_to;  // who goes on without us: "slurm job 17"; empty when nobody
};

// The shards of a sweep or of a campaign. With this, the engines ignore a task's `shards` and
// `sweep`.
struct ShardedWork {
  std::string name;  // the subcommand
  std::filesystem::path folder, log_folder;
  std::uint64_t shards = 0;
  // The shell command for a shard, whose number is given as a shell word.
  std::function<std::string(const std::string& shard, unsigned jobs)> command = {};
  std::function<std::uint64_t()> count_results = {};
  // Whether each shard without a result has recorded why it failed. May be empty.
  std::function<bool()> is_settled = {};
  bool resumable = false;  // the subcommand has --no-wait
};
// REQUIRES: the task outlives the result.
[[nodiscard]] ShardedWork work_of_sweep(const EngineTask& task);

// GNU Parallel. Throws EngineError.
[[nodiscard]] EngineAnswer perform_by_parallel(const EngineTask& task, const ShardedWork& work);
[[nodiscard]] inline EngineAnswer perform_by_parallel(const EngineTask& task) {
  return perform_by_parallel(task, work_of_sweep(task));
}

// An array of Slurm, a task a shard. Goes on waiting where one of this sweep is under way. Throws
// EngineError.
[[nodiscard]] EngineAnswer perform_by_slurm(const EngineTask& task, const ShardedWork& work);
[[nodiscard]] inline EngineAnswer perform_by_slurm(const EngineTask& task) {
  return perform_by_slurm(task, work_of_sweep(task));
}
// "slurm job 17: 3 RUNNING, 12 PENDING"; empty where no job was left at work.
[[nodiscard]] std::string slurm_job_text(const SweepShards& shards);

}  // namespace lockstep::sim
