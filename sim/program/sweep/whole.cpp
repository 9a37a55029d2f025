#include "sim/program/sweep/whole.hpp"

#include <fmt/core.h>

#include <algorithm>
#include <chrono>
#include <cstdlib>
#include <sstream>
#include <utility>

#include "sim/program/common/exit_codes.hpp"
#include "sim/program/common/own_command.hpp"
#include "sim/program/common/terminal.hpp"
#include "sim/program/common/whole_files.hpp"
#include "sim/program/results/crate.hpp"
#include "sim/program/results/keep_inputs.hpp"
#include "sim/program/results/results.hpp"
#include "sim/program/results/samples.hpp"
#include "sim/program/results/sweep/home.hpp"
#include "sim/program/results/sweep/judged.hpp"
#include "sim/program/results/sweep/rows.hpp"
#include "sim/program/results/tables/csv_text.hpp"
#include "sim/program/sweep/engines.hpp"
#include "sim/program/sweep/idle_axes.hpp"
#include "sim/program/sweep/measured.hpp"
#include "sim/program/sweep/overview.hpp"
#include "sim/program/sweep/twins_runs.hpp"
#include "sim/program/sweep/verdict.hpp"

namespace lockstep::sim {
namespace fs = std::filesystem;
namespace {

struct Performed {
  std::map<std::uint64_t, std::string> rows;  // of finished runs whose shard is not done
  bool interrupted = false;
  std::string left_to;
  bool elsewhere = false;
};

Performed perform_here(const SweepFlags& flags, const OpenedSweep& sweep,
                       const std::vector<std::uint64_t>& missing) {
  const SweepShards shards = sweep.shards();
  std::uint64_t runs = 0;
  for (const std::uint64_t shard : missing)
    runs += runs_of_shard(sweep.plan.runs, shard, sweep.plan.shards).size();
  ShardsPerformed performed;
  {
    Progress progress("runs", runs, {sweep.folder / progress_log_name, "sweep"});
    performed = perform_shards(sweep.work, shards, missing, flags.jobs.value_or(2),
                               [&](std::uint64_t count) { progress.done(count); });
  }
  for (const auto& error : performed.errors)
    fmt::print(stderr, "{}: {}\n", sweep.work.scenario.file, error);
  return {std::move(performed.rows), performed.interrupted, "", false};
}

Performed perform_elsewhere(const SweepFlags& flags, const OpenedSweep& sweep,
                            const std::vector<std::uint64_t>& missing) {
  const fs::path folder = fs::absolute(sweep.folder).lexically_normal();
  const SweepShards shards(folder, sweep.plan);
  Progress progress("shards", sweep.plan.shards, {folder / progress_log_name, "sweep"});
  EngineTask task;
  task.shards = &shards;
  task.sweep = folder.string();
  task.missing = missing;
  task.jobs = flags.jobs;
  task.hosts = flags.hosts;
  task.hosts_file = flags.hosts_file;
  task.slurm_options = flags.slurm_options;
  task.wait = !flags.no_wait;
  task.done = [&](std::uint64_t count) { progress.done(count); };
  task.say = [&](const std::string& line) {
    if (!flags.quiet) fmt::print("{}\n", line);
    std::fflush(stdout);
  };
  const EngineAnswer answer =
      flags.engine == "slurm" ? perform_by_slurm(task) : perform_by_parallel(task);
  return {{}, answer.interrupted, answer.left_to, true};
}

// Rows of all runs that are there, those of unfinished shards included.
std::string rows_so_far(const SweepShards& shards, const ShardSurvey& survey,
                        std::map<std::uint64_t, std::string> rows) {
  for (const std::uint64_t shard : survey.done) {
    std::istringstream lines(shards.table(shard).value_or(""));
    std::string header, row;
    std::getline(lines, header);
    while (std::getline(lines, row)) rows[std::stoull(row)] = header + "\n" + row + "\n";
  }
  return table_of(rows);
}

std::uint64_t count_lines(const std::string& text) {
  return static_cast<std::uint64_t>(std::count(text.begin(), text.end(), '\n'));
}

// Why shards failed elsewhere; of those that failed here it was told as it happened.
void tell_failures(const ShardSurvey& survey) {
  constexpr int most = 5;
  int told = 0;
  for (const auto& [shard, why] : survey.failed) {
    if (++told > most) break;
    fmt::print(stderr, "lockstep: shard {} failed: {}\n", shard, why.substr(0, why.find('\n')));
  }
  if (told > most)
    fmt::print(stderr, "lockstep: {} shards failed; --status shows why\n", survey.failed.size());
}

int leave_incomplete(const OpenedSweep& sweep, const ShardSurvey& survey, Performed performed) {
  const int code = performed.interrupted ? exit_interrupted : exit_internal;
  const fs::path path = sweep.folder / incomplete_table;
  const std::string runs = rows_so_far(sweep.shards(), survey, std::move(performed.rows));
  if (runs.empty()) {
    fmt::print(stderr, "lockstep: no run finished\n");
  } else {
    write_whole(path, runs);
    fmt::print(stderr, "lockstep: {}; the {} runs that were finished are in {}\n",
               performed.interrupted ? "interrupted" : "not all runs finished",
               count_lines(runs) - 1, path.string());
  }
  if (performed.elsewhere) tell_failures(survey);
  // `saturate` has many sweeps, and tells the user how to resume all of them.
  if (std::getenv("_LOCKSTEP_CALLER_RESUMES") == nullptr) {
    fmt::print(
        stderr,
        "lockstep: {} of {} shards are missing; to run only those, repeat the command or run "
        "{} sweep {}\n",
        survey.missing.size(), sweep.plan.shards, own_command(), command_argument(sweep.folder));
  }
  if (const fs::path logs = sweep.shards().log_folder(); fs::exists(logs))
    fmt::print(stderr, "lockstep: the output of the slurm tasks is in {}\n", logs.string());
  return code;
}

void tell_first_not_passed(const std::string& runs, const OpenedSweep& sweep) {
  const auto lines = csv_lines(runs);
  const auto names = csv_fields(lines.front());
  const auto row = std::find_if_not(lines.begin() + 1, lines.end(), row_passed);
  if (row == lines.end()) return;
  const auto cells = csv_fields(*row);
  const std::string& broke =
      *(cells.begin() + (std::find(names.begin(), names.end(), "broke") - names.begin()));
  if (sweep.work.measured) {
    fmt::print("the first run that did not pass ({}): {}\n", broke,
               (sweep.folder / failed_runs_name / cells.front() / "report.html").string());
    return;
  }
  fmt::print("to replay the first run that did not pass ({}): {} replay {} --run {}\n", broke,
             own_command(), command_argument(sweep.folder), cells.front());
}

int finish(const SweepFlags& flags, const OpenedSweep& sweep, std::uint64_t not_passed,
           std::chrono::steady_clock::time_point start) {
  const SweepShards shards = sweep.shards();
  const std::string runs = shards.merged(), points = points_table(runs);
  const JudgedSweep judged = judge_sweep(sweep.work.scenario, runs);
  SweepChecks checks = checks_of(shards);
  checks.of_runs += idle_axes_in(runs);
  std::string samples;
  for (const auto& [run, rows] : std::exchange(checks.samples, {})) samples += rows;
  if (!samples.empty()) write_whole(sweep.folder / samples_name, samples_header + samples);
  const SweepVerdict verdict = sweep_verdict(sweep.work, runs, judged, checks);
  auto manifest = sweep.plan.manifest;
  manifest["plan"] = sweep.plan.digest;
  manifest.update(verdict.json());
  if (judged.rows > 0) write_whole(sweep.folder / "claims.csv", judged.table);
  write_whole(sweep.folder / "runs.csv", runs);
  write_whole(sweep.folder / "points.csv", points);
  write_whole(sweep.folder / "manifest.json", manifest.dump(2) + "\n");
  const auto& twins = sweep.work.twins;
  const std::string findings = twins ? twins->save_findings(runs, sweep.folder) : "";
  describe_results(sweep.folder, sweep.plan.manifest);
  show_finished(sweep.folder);
  std::error_code ignored;  // it was not there
  fs::remove(sweep.folder / incomplete_table, ignored);
  shards.remove();
  if (!flags.quiet && flags.verbose) {
    print_points(points);
    fmt::print("{}", metrics_without_values(sweep.work.scenario, runs, points));
    fmt::print("{}", rule_sentences(verdict.checks.list, verdict.formats));
  }
  if (!flags.quiet && !flags.verbose)
    fmt::print("{}", sweep_overview(sweep.work.scenario, runs, points));
  if (!flags.quiet) fmt::print("{}", findings);
  if (!flags.quiet && not_passed > 0) tell_first_not_passed(runs, sweep);
  print_judged(judged, flags.quiet);
  verdict.print(flags.quiet);
  const std::chrono::duration<double> wall = std::chrono::steady_clock::now() - start;
  fmt::print("{} runs of {} in {:.1f} s on {}, {} not passed: {}\n", sweep.plan.runs,
             sweep.plan.runs, wall.count(), sweep.work.place(), not_passed,
             (sweep.folder / "runs.csv").string());
  return verdict.exit_code;
}

int perform_one_shard(const SweepFlags& flags, std::uint64_t shard, std::uint64_t of) {
  const OpenedSweep sweep = open_sweep(flags);
  if (!sweep.under_way)
    throw NoSweep(fmt::format("{}: this sweep is already finished, or has not been started",
                              sweep.folder.string()));
  if (of != sweep.plan.shards)
    throw OutputError(
        fmt::format("{}: has {} shards, not {}", sweep.folder.string(), sweep.plan.shards, of));
  sweep.require_alike();
  const SweepShards shards = sweep.shards();
  if (shards.table(shard)) return exit_pass;
  const ShardsPerformed performed =
      perform_shards(sweep.work, shards, {shard}, flags.jobs.value_or(1), [](std::uint64_t) {});
  for (const auto& error : performed.errors) fmt::print(stderr, "shard {}: {}\n", shard, error);
  if (performed.interrupted) return exit_interrupted;
  if (shards.table(shard)) return exit_pass;
  if (!performed.errors.empty()) shards.keep_failure(shard, performed.errors.front());
  return exit_internal;
}

}  // namespace

void print_points(const std::string& points) {
  constexpr std::size_t quantiles_end = 10;
  for (const std::string& line : csv_lines(points)) {
    const auto cells = csv_fields(line);
    std::string row;
    for (std::size_t i = 0; i < cells.size(); ++i)
      row += i == 1              ? fmt::format(" {:<22}", cells[i])
             : i < quantiles_end ? fmt::format("{:>10}", cells[i])
                                 : "  " + cells[i];
    fmt::print("{}\n", row);
  }
}

int sweep_whole(const SweepFlags& flags) {
  const auto start = std::chrono::steady_clock::now();
  OpenedSweep sweep = open_sweep(flags);
  if (flags.of_folder() && !flags.afresh && !sweep.under_way) return sweep_status(flags);
  sweep.require_alike();
  if (!sweep.under_way) begin_sweep(sweep, flags);
  require_writable(sweep.folder);
  const SweepShards shards = sweep.shards();
  shards.lock();
  if (!fs::exists(plan_file(sweep.folder))) {  // another program made its tables meanwhile
    SweepFlags finished = flags;
    finished.status = true;
    return sweep_status(finished);
  }
  keep_inputs(sweep.folder, sweep.work.scenario);
  ShardSurvey before = shards.survey();
  if (!before.done.empty() && !flags.quiet)
    fmt::print("{} of {} shards were already done\n", before.done.size(), sweep.plan.shards);
  Performed performed;
  if (!before.missing.empty()) {
    for (const auto& [shard, why] : before.failed) shards.forget_failure(shard);
    performed = flags.engine == "local" ? perform_here(flags, sweep, before.missing)
                                        : perform_elsewhere(flags, sweep, before.missing);
  }
  if (!performed.left_to.empty()) {
    fmt::print(
        "{} of {} shards submitted as {}; check progress with {} sweep {} --status, then run "
        "it without --status to write the tables\n",
        before.missing.size(), sweep.plan.shards, performed.left_to, own_command(),
        command_argument(sweep.folder));
    return exit_pass;
  }
  const ShardSurvey after = shards.survey();
  if (!after.missing.empty()) return leave_incomplete(sweep, after, std::move(performed));
  return finish(flags, sweep, after.not_passed, start);
}

int sweep_one_shard(const SweepFlags& flags) {
  const auto [shard, of] = shard_from(flags.shard);
  const fs::path folder = sweep_meant(fs::absolute(flags.scenario.file).lexically_normal());
  try {
    return perform_one_shard(flags, shard, of);
  } catch (const std::exception& error) {
    // Whoever waits for it may not see what this process says.
    if (const auto plan = SweepShards::kept_plan(folder); plan && plan->shards == of)
      SweepShards(folder, *plan).keep_failure(shard, error.what());
    throw;
  }
}

}  // namespace lockstep::sim
