#include "sim/program/sweep/work.hpp"

#include <fmt/core.h>

#include <algorithm>
#include <cmath>

#include "sim/program/results/samples.hpp"
#include "sim/program/results/sweep/rows.hpp"
#include "sim/program/results/tables/csv_text.hpp"
#include "sim/program/sweep/measured.hpp"
#include "sim/program/sweep/twins_runs.hpp"
#include "sim/program/sweep/verdict.hpp"
#include "sim/scenario/capacities.hpp"
#include "sim/scenario/formats.hpp"
#include "sim/scenario/protocol_description.hpp"
#include "sim/world/byzantine/declaration.hpp"

namespace lockstep::sim {
namespace {

// An axis may set the seed, with which the repetitions of its point then begin.
SweepRun place_of_run(const SweepWork& work, std::uint64_t number) {
  SweepRun run = sweep_run(work.scenario, number, work.twins ? work.twins->scenarios() : 1);
  run.seed += work.at_point[run.point].seed - work.scenario.seed;
  return run;
}

// All rows of a table have the same columns.
void fit_columns(const SweepWork& work, Outcome& outcome) {
  if (work.mixed || work.measured) {
    decltype(outcome.figures) all;
    for (const FigureSpec& figure : work.figures)
      all.emplace_back(figure.name, outcome.find_figure(figure.name).value_or(std::nan("")));
    outcome.figures = std::move(all);
  }
  for (const SweepClaim& claim : work.scenario.sweep.claims) {
    if (!claim.column.starts_with(witness_column) || outcome.find_figure(claim.column)) continue;
    const auto& seen = outcome.witnesses;
    outcome.figures.emplace_back(
        claim.column,
        std::count(seen.begin(), seen.end(), claim.column.substr(witness_column.size())));
  }
}

constexpr RemarkKind renamed_metric{"renamed_metric", Severity::note};

// A metric may have the name of an axis or of a fixed column, which keeps that name.
void rename_clashing_metrics(const SweepWork& work, Outcome& outcome, Remarks& remarks) {
  const auto taken = csv_fields(csv_lines(runs_header(work.scenario, {})).front());
  for (auto& [name, value] : outcome.figures) {
    std::string column = name;
    while (std::ranges::count(taken, column) > 0 || (column != name && outcome.find_figure(column)))
      column.insert(0, "metric_");
    if (column == name) continue;
    remarks.add(renamed_metric,
                fmt::format("the metric '{}' is in the column '{}' of runs.csv, because another "
                            "column has its name",
                            name, column),
                name);
    std::ranges::replace(outcome.lower_bounds, name, column);
    name = column;
  }
}

// How many rows of samples.csv a run should take; 0: none. The file stays small, because a large
// sweep keeps only the first repetitions of each point.
std::size_t sample_quota(const SweepWork& work, std::uint64_t number) {
  constexpr std::uint64_t all_rows = 300'000, fewest_rows = 1000;
  constexpr std::uint64_t all_runs = 300, fewest_repetitions = 10;
  const std::uint64_t repeat = work.scenario.sweep.repeat, points = work.points.size();
  const std::uint64_t kept = std::min(repeat, std::max(fewest_repetitions, all_runs / points));
  if (work.twins || number % repeat >= kept) return 0;
  return std::max(fewest_rows, all_rows / (kept * points));
}

std::string answer_of_run(const SweepWork& work, std::uint64_t number, Outcome outcome,
                          SweepChecks checks, std::string samples) {
  const SweepRun run = place_of_run(work, number);
  if (!samples.empty()) checks.samples[number] = std::move(samples);
  fit_columns(work, outcome);
  rename_clashing_metrics(work, outcome, checks.of_runs);
  add_evidence_columns(work, outcome);
  return runs_header(work.scenario, outcome) +
         runs_row(work.scenario, run, work.points[run.point], outcome) + checks.line();
}

// Every point gets its first repetition before any gets its second. A slow change of the machines
// then affects all points alike.
Jobs measured_jobs(const SweepWork& work, std::vector<std::uint64_t> runs,
                   const SweepShards& shards) {
  Jobs jobs;
  jobs.numbers = std::move(runs);
  std::ranges::stable_sort(
      jobs.numbers, {}, [&](std::uint64_t number) { return number % work.scenario.sweep.repeat; });
  jobs.perform = [&work, &shards](std::uint64_t number) {
    MeasuredRun run = measure_run(*work.measured, scenario_of_run(work, number), number,
                                  sample_quota(work, number), shards.folder());
    return answer_of_run(work, number, std::move(run.outcome), std::move(run.checks),
                         std::move(run.samples));
  };
  return jobs;
}

}  // namespace

SweepWork::SweepWork(Scenario of, FabricKind on)
    : scenario(std::move(of)), fabric(on), points(sweep_points(scenario.sweep)) {
  for (const Overrides& point : points) at_point.push_back(scenario_at(scenario, point));
  // Strict mode applies to the sum of the runs.
  for (Scenario& one : at_point) one.expect.strict = false;
  figures = figures_of(at_point.front());
  for (const Scenario& one : at_point) {
    const FigureSpecs own = figures_of(one);
    mixed = mixed || own != figures || one.protocol != at_point.front().protocol;
    add_missing(figures, own);
    if (one.format->byzantine && !one.format->byzantine->decision.empty()) checks_decisions = true;
    if (one.format->definition && one.format->definition->description().checks)
      checks_decisions = true;
  }
  if (scenario.sweep.twins) twins = std::make_shared<TwinsRuns>(scenario, at_point);
}

std::string SweepWork::place() const {
  return measured ? measured->flags.on : std::string(name_of(fabric));
}

Scenario scenario_of_run(const SweepWork& work, std::uint64_t number) {
  if (work.twins) {
    Scenario one = parse_scenario(work.scenario.file, work.twins->scenario_of(number).dump());
    if (predates_queues(work.scenario)) one.network.queues = false;
    one.expect.strict = false;
    return one;
  }
  const SweepRun run = place_of_run(work, number);
  Scenario one = work.at_point[run.point];
  one.seed = run.seed;
  return one;
}

std::string table_of(const std::map<std::uint64_t, std::string>& rows) {
  std::string table;
  for (const auto& [number, one] : rows)
    table.append(one, table.empty() ? 0 : one.find('\n') + 1, std::string::npos);
  return table;
}

Jobs jobs_of(const SweepWork& work, std::vector<std::uint64_t> runs, unsigned processes,
             bool with_samples) {
  Jobs jobs;
  jobs.numbers = std::move(runs);
  jobs.process_each = work.fabric == FabricKind::simgrid;
  jobs.workers = std::max(1u, processes);
  jobs.perform = [&work, with_samples](std::uint64_t number) {
    const Scenario scenario = scenario_of_run(work, number);
    const std::size_t quota = with_samples ? sample_quota(work, number) : 0;
    RunOptions options;
    options.keep_history = quota > 0;
    Outcome outcome = execute(scenario, work.fabric, options);
    SweepChecks checks{.list = outcome.checks, .of_runs = outcome.remarks};
    std::string rows = quota > 0 ? sample_rows(scenario, outcome, number, quota) : "";
    return answer_of_run(work, number, std::move(outcome), std::move(checks), std::move(rows));
  };
  return jobs;
}

SweepChecks checks_of(const SweepShards& shards) {
  SweepChecks total;
  for (std::uint64_t shard = 1; shard <= shards.plan().shards; ++shard)
    total += SweepChecks::from_json(Json::parse(shards.checks(shard)));
  return total;
}

ShardsPerformed perform_shards(const SweepWork& work, const SweepShards& shards,
                               const std::vector<std::uint64_t>& which, unsigned processes,
                               const std::function<void(std::uint64_t)>& done) {
  const SweepPlan& plan = shards.plan();
  std::vector<std::uint64_t> runs;
  for (const std::uint64_t shard : which) {
    const auto more = runs_of_shard(plan.runs, shard, plan.shards);
    runs.insert(runs.end(), more.begin(), more.end());
  }
  struct Open {
    std::map<std::uint64_t, std::string> rows;
    std::string failed;
    SweepChecks checks;
  };
  std::map<std::uint64_t, Open> open;
  Jobs jobs = work.measured ? measured_jobs(work, std::move(runs), shards)
                            : jobs_of(work, std::move(runs), processes, true);
  jobs.take = [&](std::uint64_t number, std::string text, bool failed) {
    const std::uint64_t shard = number % plan.shards + 1;
    Open& one = open[shard];
    if (failed) {
      one.failed += fmt::format("{}run {}: {}", one.failed.empty() ? "" : "\n", number, text);
      return;
    }
    one.checks += take_checks(text);
    one.rows.emplace(number, std::move(text));
    if (one.rows.size() < (plan.runs - shard) / plan.shards + 1) return;
    shards.keep(shard, table_of(one.rows), one.checks.line());
    open.erase(shard);
  };
  JobResults results =
      work.measured ? measure_in_turn(*work.measured, jobs, done) : run_jobs(jobs, done);
  ShardsPerformed performed;
  for (auto& [shard, one] : open) {
    if (!one.failed.empty()) shards.keep_failure(shard, one.failed);
    performed.rows.merge(one.rows);
  }
  performed.errors = std::move(results.errors);
  performed.interrupted = results.interrupted;
  return performed;
}

}  // namespace lockstep::sim
