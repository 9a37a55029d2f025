#include "sim/program/fuzz/distributed.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <chrono>
#include <cstdlib>
#include <filesystem>
#include <fstream>
#include <map>
#include <set>
#include <string>
#include <thread>
#include <vector>

#include "sim/base/process/programs.hpp"
#include "sim/program/common/interrupts.hpp"
#include "sim/program/common/own_command.hpp"
#include "sim/program/common/terminal.hpp"
#include "sim/program/common/whole_files.hpp"
#include "sim/program/fuzz/shard_result.hpp"
#include "sim/program/results/results.hpp"
#include "sim/program/sweep/engines.hpp"
#include "sim/search/fuzz/pretty.hpp"

namespace lockstep::sim {
namespace fs = std::filesystem;
namespace {

constexpr RemarkKind unmerged_findings{"unmerged_findings"};

// "A..B" for each shard. A shard of a campaign without a last seed gets more than it can run.
std::vector<std::string> seeds_of_shards(const CampaignPlan& plan, std::uint64_t wanted) {
  constexpr std::uint64_t ample = 1'000'000'000;
  const std::uint64_t span = plan.last - plan.first;
  const std::uint64_t seeds =
      (plan.last == UINT64_MAX ? std::min(span, wanted * ample - 1) : span) + 1;
  const std::uint64_t count = std::min(wanted, seeds);
  std::vector<std::string> ranges;
  for (std::uint64_t shard = 0, first = plan.first; shard < count; ++shard) {
    const std::uint64_t size = seeds / count + (shard < seeds % count ? 1 : 0);
    ranges.push_back(fmt::format("{}..{}", first, first + size - 1));
    first += size;
  }
  return ranges;
}

// The script takes the number of a shard and the number of jobs. Unlike a command line, it is safe
// from GNU Parallel's replacement strings, such as the {} in `--set workload={}`.
std::string shard_script(const CampaignPlan& plan, const FuzzFlags& flags,
                         const std::vector<std::string>& seeds, const fs::path& folder) {
  std::string script = "cd " + shell_word(fs::current_path()) + " || exit\n";
  if (const char* python = std::getenv("LOCKSTEP_PYTHON"))
    script += "export LOCKSTEP_PYTHON=" + shell_word(python) + "\n";
  script += "case $1 in\n";
  for (std::size_t i = 0; i < seeds.size(); ++i)
    script += fmt::format("  {}) seeds={} ;;\n", i + 1, seeds[i]);
  script += fmt::format(
      R"(esac
exec {} fuzz {} --seeds "$seeds" --jobs "$2" --shard-result {}/"$1".json --twice {} --patience {})",
      shell_word(own_path()), shell_word(flags.protocol), shell_word(folder), flags.twice,
      flags.patience);
  if (plan.time)
    script += fmt::format(" --minutes {}",
                          flags.minutes.value_or(static_cast<double>(plan.time->count()) / 60));
  for (const auto& [flag, value] :
       {std::pair{"--stop-at", flags.stop_at}, std::pair{"--dies-at", flags.dies},
        std::pair{"--hangs-at", flags.hangs}}) {
    if (value) script += fmt::format(" {} {}", flag, *value);
  }
  if (flags.coverage) script += " --coverage " + shell_word(*flags.coverage);
  return script + generator_flags(flags) + "\n";
}

// Null if the file is damaged, or has been replaced by a later result since the folder was listed.
Json read_shard(const fs::path& file) {
  std::ifstream stream(file);
  if (!stream && file.extension() == running_shard_extension) return nullptr;
  Json shard = Json::parse(stream, nullptr, false);
  if (is_intact_shard(shard)) return shard;
  fmt::print(stderr, "{} is damaged; check the shared file system\n", file.string());
  return nullptr;
}

bool is_finished_shard(const Json& shard) { return shard.at("interrupted") == false; }

// The intact results of a shard's attempts. The one that got furthest is first.
std::vector<Json> attempts_of(const ShardFiles& files) {
  std::vector<Json> attempts;
  for (const fs::path& file : files.results) {
    if (Json shard = read_shard(file); !shard.is_null()) attempts.push_back(std::move(shard));
  }
  const auto progress = [](const Json& shard) {
    return std::pair(is_finished_shard(shard), shard.at("runs").get<std::uint64_t>());
  };
  std::stable_sort(attempts.begin(), attempts.end(),
                   [&](const Json& a, const Json& b) { return progress(a) > progress(b); });
  return attempts;
}

// Deletes damaged results, which would otherwise count as finished.
std::vector<std::uint64_t> shards_to_run(const fs::path& folder, std::uint64_t count) {
  std::map<std::uint64_t, ShardFiles> shards = list_shards(folder);
  std::vector<std::uint64_t> missing;
  for (std::uint64_t number = 1; number <= count; ++number) {
    const fs::path result = folder / fmt::format("{}.json", number);
    if (shards[number].has_finished && !read_shard(result).is_null()) continue;
    if (shards[number].has_finished) fs::remove(result);
    missing.push_back(number);
  }
  return missing;
}

// Returns whether the engine was interrupted.
bool start_shards(const FuzzFlags& flags, const fs::path& folder, std::uint64_t count,
                  const std::vector<std::uint64_t>& missing) {
  EngineTask task;
  task.missing = missing;
  if (std::ranges::count(flags.given, "--jobs") > 0) task.jobs = flags.jobs;
  task.hosts = flags.hosts;
  task.hosts_file = flags.hosts_file;
  task.slurm_options = flags.slurm_options;
  Progress progress("shards", count);
  task.done = [&](std::uint64_t done) { progress.done(done); };
  task.say = [](const std::string& line) { fmt::print(stderr, "{}\n", line); };
  ShardedWork work{.name = "fuzz", .folder = folder, .log_folder = folder / "log", .shards = count};
  work.command = [&](const std::string& shard, unsigned jobs) {
    return fmt::format("/bin/sh {} {} {}", shell_word(folder / "shard.sh"), shard, jobs);
  };
  work.count_results = [&] {
    return static_cast<std::uint64_t>(std::ranges::count_if(
        list_shards(folder), [](const auto& shard) { return shard.second.has_finished; }));
  };
  work.is_settled = [] { return true; };  // await_shards() waits for late files
  return (flags.engine == "slurm" ? perform_by_slurm(task, work) : perform_by_parallel(task, work))
      .interrupted;
}

// An engine returns before its tasks have obeyed a signal, and a shared folder may show their files
// late. Returns whether the campaign is interrupted.
bool await_shards(const fs::path& folder, std::uint64_t count, std::chrono::seconds patience,
                  bool was_interrupted) {
  const NotesInterrupts notes;
  const auto start = std::chrono::steady_clock::now();
  for (bool has_said = false; !NotesInterrupts::came();) {
    std::map<std::uint64_t, ShardFiles> shards = list_shards(folder);
    std::vector<std::uint64_t> awaited;
    for (std::uint64_t number = 1; number <= count; ++number) {
      const ShardFiles& shard = shards[number];
      if (!shard.has_finished && !shard.has_stopped && (shard.is_running || !was_interrupted))
        awaited.push_back(number);
    }
    const auto waited = std::chrono::steady_clock::now() - start;
    if (awaited.empty() || waited >= patience) return was_interrupted;
    if (!has_said && waited >= std::chrono::seconds(1)) {
      fmt::print(stderr,
                 "waiting up to {} s (--patience) for the results of shards {}; Ctrl-C ends the "
                 "wait\n",
                 patience.count(), ranges_text(awaited));
      has_said = true;
    }
    std::this_thread::sleep_for(std::chrono::milliseconds(200));
  }
  return true;
}

// Returns the numbers of the shards that have not finished.
std::vector<std::uint64_t> merge_shards(const fs::path& folder, std::uint64_t count,
                                        const CampaignPlan& plan, const CampaignEvents& events,
                                        CampaignResult& total) {
  std::map<std::uint64_t, ShardFiles> shards = list_shards(folder);
  std::vector<std::uint64_t> unfinished;
  for (std::uint64_t number = 1; number <= count; ++number) {
    const std::vector<Json> attempts = attempts_of(shards[number]);
    if (attempts.empty() || !is_finished_shard(attempts.front())) unfinished.push_back(number);
    if (attempts.empty()) continue;
    const Json& shard = attempts.front();
    merge_campaign_shard(shard, plan, events, total);
    merge_other_attempts(attempts, events, total);
    if (is_finished_shard(shard) || shard.at("runs") != 0)
      total.shards.push_back({shard.at("first_seed").get<std::uint64_t>(), *total.last_seed});
  }
  return unfinished;
}

}  // namespace

void warn_of_unmerged_findings(const ShardFolder& folder, Remarks& remarks) {
  for (const fs::path& abandoned : folder.abandoned()) {
    const fs::path saved = abandoned / "findings";
    std::set<fs::path> files;
    for (const auto& [number, shard] : list_shards(abandoned)) {
      for (const Json& attempt : attempts_of(shard)) {
        for (const Finding& finding : findings_of_shard(attempt)) {
          const fs::path file = saved / fmt::format("seed-{}.json", finding.seed);
          if (finding.scenario.is_null() || !files.insert(file).second) continue;
          require_writable(saved);
          write_whole(file, pretty(finding.scenario), writer_mark());
        }
      }
    }
    if (files.empty()) continue;
    remarks.add(unmerged_findings,
                fmt::format("an unfinished campaign with another command, program or version of "
                            "the protocol has left {} finding{}; check with `{} run {} --fabric "
                            "loop`, and then delete {}",
                            files.size(), files.size() == 1 ? "" : "s", own_command(),
                            command_argument(saved), abandoned.string()),
                abandoned.filename());
  }
}

CampaignResult run_distributed_campaign(const CampaignPlan& plan, const FuzzFlags& flags,
                                        ShardFolder& folder, const CampaignEvents& events) {
  const auto start = std::chrono::steady_clock::now();
  CampaignPlan replays = plan;
  replays.part = CampaignPlan::Part::replays;
  replays.jobs = 1;  // --jobs describes the engine's hosts
  CampaignResult total = run_campaign(replays, events);
  const bool needs_seeds = !total.interrupted && total.findings < plan.most_findings;
  if (!needs_seeds && !folder.is_continued()) return total;

  const std::vector<std::string> seeds = seeds_of_shards(plan, flags.shards);
  const std::vector<std::uint64_t> missing = shards_to_run(folder.path(), seeds.size());
  if (folder.is_continued()) {
    fmt::print(stderr, "continuing the campaign in {}, where {} of {} shards have finished\n",
               folder.path().string(), seeds.size() - missing.size(), seeds.size());
  }
  if (needs_seeds && !missing.empty()) {
    write_whole(folder.path() / "shard.sh", shard_script(plan, flags, seeds, folder.path()));
    try {
      total.interrupted = start_shards(flags, folder.path(), seeds.size(), missing);
    } catch (const EngineError&) {
      if (!folder.is_continued()) folder.remove();
      throw;
    }
    if (total.interrupted) write_whole(folder.path() / stop_request_name, "");
    total.interrupted = await_shards(folder.path(), seeds.size(), plan.patience, total.interrupted);
  }

  const auto unfinished = merge_shards(folder.path(), seeds.size(), plan, events, total);
  if (!unfinished.empty()) {
    const std::string advice =
        total.interrupted || !needs_seeds
            ? ""
            : fmt::format("check that every host sees {}, read the errors {}, and ",
                          folder.path().string(),
                          flags.engine == "slurm" ? "in its subfolder log" : "on stderr");
    total.incomplete =
        fmt::format("{} of {} shards did not finish ({}); {}repeat the command to continue",
                    unfinished.size(), seeds.size(), ranges_text(unfinished), advice);
  }
  // Shards that ran before this call took time too, and nothing says that they ran side by side.
  const std::chrono::duration<double> waited = std::chrono::steady_clock::now() - start;
  total.wall_seconds = std::max(waited.count(), folder.is_continued() ? total.wall_seconds : 0);
  return total;
}

}  // namespace lockstep::sim
