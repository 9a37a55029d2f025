// sweep: many runs of one scenario over its axes and seeds.
#include <fmt/core.h>

#include <algorithm>
#include <chrono>

#include "sim/program/exit_codes.hpp"
#include "sim/program/run/results.hpp"
#include "sim/program/sweep/engines.hpp"
#include "sim/program/sweep/home.hpp"
#include "sim/program/sweep/rows.hpp"
#include "sim/program/sweep/whole.hpp"
#include "sim/program/terminal.hpp"
#include "sim/program/whole_files.hpp"
#include "sim/program/words.hpp"

namespace lockstep::sim {
namespace fs = std::filesystem;
namespace {

// A part of a sweep as a table of its own, for `lockstep merge`; nothing is kept of it meanwhile.
int sweep_part(const SweepFlags& flags) {
  const auto [place, of] = shard_from(flags.shard);
  const OpenedSweep sweep = open_sweep(flags);
  require_writable(sweep.home);
  const Jobs jobs = jobs_of(sweep.work, runs_of_shard(sweep_size(sweep.work.scenario), place, of),
                            flags.jobs.value_or(2));
  const auto start = std::chrono::steady_clock::now();
  JobResults results;
  {
    Progress progress("runs", jobs.numbers.size(), {sweep.home / progress_log_name, "sweep"});
    results = run_jobs(jobs, [&](std::uint64_t count) { progress.done(count); });
  }
  for (const auto& error : results.errors)
    fmt::print(stderr, "{}: {}\n", sweep.work.scenario.file, error);
  if (results.answers.empty()) {
    fmt::print(stderr, "lockstep: no run finished\n");
    return results.interrupted ? exit_interrupted : exit_internal;
  }
  std::uint64_t not_passed = 0;
  for (const auto& [number, answer] : results.answers)
    not_passed += !row_passed(std::string_view(answer).substr(answer.find('\n') + 1));
  const bool whole = !results.interrupted && results.errors.empty();
  const fs::path path =
      sweep.home / (whole ? fmt::format("runs.{}-of-{}.csv", place, of) : incomplete_table);
  write_table(path, table_of(results.answers));
  const std::chrono::duration<double> wall = std::chrono::steady_clock::now() - start;
  fmt::print("{} runs of {} in {:.1f} s on {}, {} not passed: {}\n", results.answers.size(),
             sweep_size(sweep.work.scenario), wall.count(), name_of(sweep.work.fabric), not_passed,
             path.string());
  if (results.interrupted) {
    fmt::print(stderr, "lockstep: interrupted; the {} runs that were finished are in {}\n",
               results.answers.size(), path.string());
    return exit_interrupted;
  }
  if (!results.errors.empty()) return exit_internal;
  if (!sweep.work.scenario.sweep.claims.empty())
    fmt::print(stderr,
               "lockstep: expect.sweep is not judged of a part; leave --shard away for that\n");
  return not_passed == 0 ? exit_pass : exit_violated;
}

void refuse_contradictions(const SweepFlags& flags) {
  const auto refuse = [&](std::initializer_list<const char*> names, const char* why) {
    for (const char* name : names)
      if (std::find(flags.given.begin(), flags.given.end(), name) != flags.given.end())
        throw BadUsage(fmt::format("{}: {}", name, why));
  };
  if (flags.of_folder())
    refuse({"--set", "--seed", "--fabric"},
           "the folder of a sweep says that itself; leave it away, or name the scenario");
  if (flags.of_folder() && !flags.afresh)
    refuse({"--out", "--shards"},
           "the folder of a sweep says that itself; leave it away, or begin another with --afresh");
  if (flags.engine != "parallel")
    refuse({"--sshlogin", "--sshloginfile"}, "is for --engine parallel");
  if (flags.engine != "slurm") refuse({"--slurm-option", "--no-wait"}, "is for --engine slurm");
  if (!flags.shard.empty())
    refuse({"--engine", "--status", "--afresh", "--shards"},
           "is for whole sweeps; leave --shard away");
  if (flags.status) refuse({"--engine", "--jobs", "--afresh"}, "changes nothing with --status");
  if (!flags.status) refuse({"--json"}, "is for --status");
}

int sweep(const SweepFlags& flags) {
  refuse_contradictions(flags);
  if (flags.status) return sweep_status(flags);
  if (flags.shard.empty()) return sweep_whole(flags);
  if (flags.of_folder()) return sweep_one_shard(flags);
  return flags.shard == "1/1" ? sweep_whole(flags) : sweep_part(flags);
}

command_line::Value shard_into(std::string& to) {
  return command_line::read_by([&to](const std::string& text) {
    try {
      (void)shard_from(text);
    } catch (const std::runtime_error& error) {
      throw command_line::BadValue(error.what());
    }
    to = text;
  });
}

void add_engine_flags(Word& word, SweepFlags& flags) {
  word.flag("--engine", one_of(flags.engine, {"local", "parallel", "slurm"}),
            "who performs the runs");
  word.flag("--sshlogin HOSTS", flags.hosts,
            "parallel: as GNU Parallel takes them, as in 8/n1,n2,: (: is this one)");
  word.flag("--sshloginfile FILE", flags.hosts_file, "parallel: a file with a host a line");
  word.flag("--slurm-option OPTION", flags.slurm_options,
            "slurm: for sbatch, as in --slurm-option=--partition=long; may be repeated");
  word.flag("--no-wait", flags.no_wait,
            "slurm: leave when the job is submitted; --status tells how far it is");
}

}  // namespace

Word sweep_word() {
  Word word(
      "sweep",
      "Run a scenario over its sweep: runs.csv, points.csv; one that was interrupted goes on. "
      "Exit 1 if any run did not pass, or a claim about the sweep does not hold.");
  auto& flags = word.keep<SweepFlags>();
  word.given = &flags.given;
  flags.scenario.add_to(word, "loop", "the scenario, or the folder of a sweep");
  word.flag("--jobs N", within(flags.jobs, 1, 1024),
            "processes, 2 by itself; parallel: on each host, as many as it has cores by itself; "
            "slurm: of each task");
  word.flag("--shard i/N", shard_into(flags.shard),
            "every N-th run, beginning with the i-th, as a table for lockstep merge");
  word.flag("--shards N", within(flags.shards, 1, 1'000'000),
            "pieces that engines and interruptions take a sweep for; at most 256 by itself");
  word.flag("--out FOLDER", flags.out, "gets <scenario>/<stamp>/");
  add_engine_flags(word, flags);
  word.flag("--status", flags.status,
            "how much is done, missing and failed; exit 2 while it is not finished");
  word.flag("--json", flags.json, "with --status: one line of JSON");
  word.flag("--afresh", flags.afresh,
            "forget what an interruption left of this sweep, and run it all; of a folder: run its "
            "sweep again");
  word.flag("--quiet", flags.quiet, "print the last line only");
  word.runs([&] { return sweep(flags); });
  return word;
}

}  // namespace lockstep::sim
