#include <fmt/core.h>

#include <algorithm>
#include <chrono>
#include <filesystem>
#include <fstream>
#include <map>
#include <sstream>
#include <thread>

#include "sim/base/process/programs.hpp"
#include "sim/program/common/interrupts.hpp"
#include "sim/program/common/whole_files.hpp"
#include "sim/program/results/results.hpp"
#include "sim/program/sweep/engines.hpp"

namespace lockstep::sim {
namespace fs = std::filesystem;
namespace {

constexpr auto between_looks = std::chrono::milliseconds(200);
// Each question loads the controller, so they get rarer as the job goes on: from 1 to 30 s apart.
constexpr int fewest_looks_between_questions = 5, most_looks_between_questions = 150;
// A shared folder may show a file some time after it was written elsewhere.
constexpr int looks_for_latecomers = 25;

fs::path job_file(const fs::path& folder) { return folder / "slurm.job"; }

std::string kept_job(const fs::path& folder) {
  std::string job;
  std::ifstream(job_file(folder)) >> job;
  return job;
}

std::string first_line(const std::string& text) { return text.substr(0, text.find('\n')); }

// A job is named as `sbatch --parsable` prints it: "77", or "77;other" on another cluster.
std::string id_of(const std::string& job) { return job.substr(0, job.find(';')); }

Finished run_on_cluster_of(const std::string& job, std::vector<std::string> words) {
  if (const auto separator = job.find(';'); separator != std::string::npos)
    words.insert(words.begin() + 1, "--clusters=" + job.substr(separator + 1));
  return run_tool(words);
}

// How many of the job's tasks are in which state; none when it is through. Nothing when the
// controller does not answer.
std::optional<std::map<std::string, int>> states_of(const std::string& job) {
  const Finished said = run_on_cluster_of(
      job, {"squeue", "--noheader", "--array", "--format=%T", "--jobs=" + id_of(job)});
  if (said.end != End{})
    return said.err.find("Invalid job id") != std::string::npos
               ? std::optional(std::map<std::string, int>{})
               : std::nullopt;
  std::map<std::string, int> states;
  std::istringstream lines(said.out);
  for (std::string line; std::getline(lines, line);) {
    // With --clusters, squeue may print the cluster's name in spite of --noheader.
    if (!line.empty() && !line.starts_with("CLUSTER:")) ++states[line];
  }
  return states;
}

std::string doubled_percent(const std::string& path) {
  std::string text;
  for (const char c : path) text += c == '%' ? std::string("%%") : std::string(1, c);
  return text;
}

std::string submit(const EngineTask& task, const ShardedWork& work) {
  require_writable(work.log_folder);
  std::vector<std::string> words{
      "sbatch", "--parsable", "--job-name=lockstep-" + work.name,
      "--array=" + ranges_text(task.missing),
      "--output=" + doubled_percent(work.log_folder.string()) + "/%a.txt"};
  if (task.jobs) words.push_back(fmt::format("--cpus-per-task={}", *task.jobs));
  words.insert(words.end(), task.slurm_options.begin(), task.slurm_options.end());
  const std::string script =
      "#!/bin/sh\nexec " + work.command(R"("$SLURM_ARRAY_TASK_ID")", task.jobs.value_or(1)) + "\n";
  const Finished said = run_tool(words, script);
  const std::string job = first_line(said.out);
  if (said.end != End{} || id_of(job).empty())
    throw EngineError(
        fmt::format("--engine slurm: sbatch refused: {}; check that slurmctld responds (sinfo), "
                    "and check its MaxArraySize (--shards lowers the number of tasks)",
                    first_line(said.err)));
  write_whole(job_file(work.folder), job + "\n");
  return job;
}

bool interrupted_while_waiting(const EngineTask& task, const ShardedWork& work,
                               const std::string& job) {
  int look = 0, late = 0, next_question = 0;
  for (;; ++look) {
    std::this_thread::sleep_for(between_looks);
    const std::uint64_t files = work.count_results();
    if (task.done) task.done(files);
    if (NotesInterrupts::came()) return true;
    if (files >= work.shards) return false;
    if (late == 0 && look < next_question) continue;
    if (late > 0) {
      if (++late > looks_for_latecomers) return false;
      continue;
    }
    const auto states = states_of(job);
    next_question =
        look + std::clamp(look / 2, fewest_looks_between_questions, most_looks_between_questions);
    if (!states || !states->empty()) continue;
    if (work.is_settled && work.is_settled()) return false;
    late = 1;
  }
}

}  // namespace

EngineAnswer perform_by_slurm(const EngineTask& task, const ShardedWork& work) {
  if (!is_in_path("sbatch"))
    throw EngineError(
        "--engine slurm: sbatch is not installed here; install Debian's package 'slurm-client' on "
        "a host of the cluster ('slurm-wlm' to set up a cluster), or omit --engine");
  const NotesInterrupts notes;
  std::string job = kept_job(work.folder);
  const auto states = job.empty() ? std::nullopt : states_of(job);
  if (!states || states->empty()) job = submit(task, work);
  if (!task.wait) return {false, "slurm job " + id_of(job)};
  if (task.say)
    task.say(fmt::format("waiting for slurm job {}, {} shards; Ctrl-C cancels the job{}",
                         id_of(job), task.missing.size(),
                         work.resumable ? " (use --no-wait to submit without waiting)" : ""));
  const bool interrupted = interrupted_while_waiting(task, work, job);
  if (interrupted) (void)run_on_cluster_of(job, {"scancel", id_of(job)});
  fs::remove(job_file(work.folder));
  return {interrupted, ""};
}

std::string slurm_job_text(const SweepShards& shards) {
  const std::string job = kept_job(shards.folder());
  if (job.empty()) return "";
  const auto states = is_in_path("squeue") ? states_of(job) : std::nullopt;
  if (!states) return fmt::format("slurm job {}: squeue reports no status", id_of(job));
  std::string text;
  for (const auto& [state, count] : *states)
    text += fmt::format("{}{} {}", text.empty() ? "" : ", ", count, state);
  return fmt::format("slurm job {}: {}", id_of(job), text.empty() ? "through" : text);
}

}  // namespace lockstep::sim
