// sweep: many runs of one scenario over its axes and seeds.
#include <fmt/core.h>

#include <algorithm>
#include <chrono>

#include "sim/base/file_extension.hpp"
#include "sim/program/common/exit_codes.hpp"
#include "sim/program/common/flag_order.hpp"
#include "sim/program/common/terminal.hpp"
#include "sim/program/common/unused_flags.hpp"
#include "sim/program/common/whole_files.hpp"
#include "sim/program/results/results.hpp"
#include "sim/program/results/sweep/home.hpp"
#include "sim/program/results/sweep/rows.hpp"
#include "sim/program/sweep/engines.hpp"
#include "sim/program/sweep/shard_remarks.hpp"
#include "sim/program/sweep/twins_runs.hpp"
#include "sim/program/sweep/verdict.hpp"
#include "sim/program/sweep/whole.hpp"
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
  SweepChecks checks;
  for (auto& [number, answer] : results.answers) {
    checks += take_checks(answer);
    not_passed += !row_passed(std::string_view(answer).substr(answer.find('\n') + 1));
  }
  const bool whole = !results.interrupted && results.errors.empty();
  const fs::path path =
      sweep.home / (whole ? fmt::format("runs.{}-of-{}.csv", place, of) : incomplete_table);
  const std::string runs = table_of(results.answers);
  write_table(path, runs);
  if (whole) write_remarks_of_table(path, runs, checks);
  const auto& twins = sweep.work.twins;
  const std::string findings = twins ? twins->save_findings(runs, sweep.home) : "";
  if (!flags.quiet) fmt::print("{}", findings);
  const SweepVerdict verdict = sweep_verdict(sweep.work, runs, {}, checks);
  verdict.print(flags.quiet);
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
    fmt::print(
        stderr,
        "lockstep: expect.sweep is not checked for a single shard; omit --shard to check it\n");
  // Other shards may have the decisions that this one lacks.
  if (of == 1) return verdict.exit_code;
  return not_passed == 0 ? exit_pass : exit_violated;
}

void refuse_contradictions(const SweepFlags& flags) {
  const auto refuse = [&](std::initializer_list<const char*> names, const char* why) {
    for (const char* name : names)
      if (std::find(flags.given.begin(), flags.given.end(), name) != flags.given.end())
        throw BadUsage(fmt::format("{}: {}", name, why));
  };
  if (flags.of_folder())
    refuse(
        {"--set", "--seed", "--fabric", "--strict", "--on", "--node", "--clients"},
        "cannot be changed for an existing sweep folder; omit the flag, or name the scenario file");
  if (flags.of_folder() && !flags.afresh)
    refuse({"--out", "--shards"},
           "cannot be changed for an existing sweep folder; omit the flag, or start over with "
           "--afresh");
  const PlacementFlags& placement = flags.placement;
  if (!flags.of_folder()) placement.refuse_contradictions();
  if (placement.on == "hosts" && !placement.hosts)
    throw BadUsage("--on hosts needs a list of hosts; write sweep FILE --on hosts HOSTS");
  if (placement.on != "hosts" && placement.hosts)
    throw BadUsage("unexpected extra argument '" + *placement.hosts +
                   "'; add --on hosts for a list of hosts");
  if (placement.on != "simulator") refuse({"--fabric"}, "applies only to the simulator; omit it");
  if (flags.engine != "parallel")
    refuse({"--sshlogin", "--sshloginfile"}, "requires --engine parallel");
  if (flags.engine != "slurm") refuse({"--slurm-option", "--no-wait"}, "requires --engine slurm");
  if (!flags.shard.empty())
    refuse({"--engine", "--status", "--afresh", "--shards"},
           "applies only to a whole sweep; omit --shard");
  if (flags.status) refuse({"--engine", "--jobs", "--afresh"}, "has no effect with --status");
  if (!flags.status) refuse({"--json"}, "requires --status");
}

int sweep(SweepFlags& flags) {
  // `sweep --on hosts HOSTS FILE` names the files in the other order.
  if (auto& hosts = flags.placement.hosts; flags.placement.on == "hosts" && hosts &&
                                           has_extension(*hosts, ".json") &&
                                           !has_extension(flags.scenario.file, ".json"))
    std::swap(*hosts, flags.scenario.file);
  refuse_contradictions(flags);
  // These concern only this command, and not the sweep that it may resume.
  Remarks notes;
  if (flags.quiet) note_unused_flags(flags.given, {"--verbose"}, "with --quiet", notes);
  for (const std::string& line : notes.lines()) fmt::print(stderr, "{}\n", line);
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
            "where to execute the runs: on this machine, with GNU Parallel, or with Slurm");
  word.flag("--sshlogin HOSTS", flags.hosts,
            "with --engine parallel: hosts in GNU Parallel's syntax, as in 8/n1,n2,: (a colon "
            "means this host)");
  word.flag("--sshloginfile FILE", flags.hosts_file,
            "with --engine parallel: file with one host per line");
  word.flag("--slurm-option OPTION", flags.slurm_options,
            "with --engine slurm: pass an option to sbatch, as in --slurm-option=--partition=long; "
            "may be repeated");
  word.flag(
      "--no-wait", flags.no_wait,
      "with --engine slurm: exit once the job is submitted; check its progress with --status");
}

}  // namespace

Word sweep_word() {
  Word word("sweep",
            "Run a scenario for every parameter combination and seed in its sweep. Writes runs.csv "
            "and points.csv, and resumes an interrupted sweep. Exit 1 if any run did not pass, or "
            "an assertion about the sweep does not hold. Exit 2 if nothing was judged.");
  auto& flags = word.keep<SweepFlags>();
  word.given = &flags.given;
  flags.scenario.add_to(word, "loop", "scenario file or sweep folder");
  word.argument("[HOSTS]", flags.placement.hosts,
                "with --on hosts: a file with one ssh destination per line");
  flags.placement.add_to(word);
  word.flag("--jobs N", within(flags.jobs, 1, 1024),
            "number of worker processes (default: 2); with --engine parallel, per host (default: "
            "one per core); with --engine slurm, per task");
  word.flag(
      "--shard i/N", shard_into(flags.shard),
      "execute only every N-th run, starting with the i-th, and write a table for lockstep merge");
  word.flag("--shards N", within(flags.shards, 1, 1'000'000),
            "split the sweep into N resumable shards (default: one per run, up to 256)");
  word.flag("--out FOLDER", flags.out, "write results to FOLDER/<scenario>/<stamp>/");
  add_engine_flags(word, flags);
  word.flag(
      "--status", flags.status,
      "show how many shards are done, missing and failed; exit 2 if the sweep is not finished");
  word.flag("--json", flags.json, "with --status: print one line of JSON");
  word.flag("--afresh", flags.afresh,
            "start over instead of resuming an interrupted sweep; for a sweep folder, run its "
            "sweep again");
  flags.scenario.add_strict_flag(word);
  word.flag("--quiet", flags.quiet, "print only the last line");
  word.flag(
      "--verbose", flags.verbose,
      "print the mean and quantiles of every metric at each point, and what each rule requires");
  list_first(word, {"--set", "--seed", "--jobs", "--out", "--strict", "--quiet", "--verbose",
                    "--afresh", "--status", "--json", "--on"});
  word.runs([&] { return sweep(flags); });
  return word;
}

}  // namespace lockstep::sim
