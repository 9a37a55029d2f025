// bench fuzz: how fast runs are when everything is checked, and what a long campaign remembers.
#include <fmt/core.h>
#include <sys/resource.h>

#include <chrono>
#include <cstdio>
#include <ctime>
#include <stdexcept>
#include <string>
#include <vector>

#include "sim/program/bench/measure.hpp"
#include "sim/program/bench/thresholds.hpp"
#include "sim/program/bench/words.hpp"
#include "sim/program/common/exit_codes.hpp"
#include "sim/program/common/interrupts.hpp"
#include "sim/program/common/terminal.hpp"
#include "sim/program/common/worker_pool.hpp"
#include "sim/program/fuzz/campaign.hpp"
#include "sim/program/run/execute.hpp"
#include "sim/scenario/parse.hpp"

namespace lockstep::sim {
namespace {

// Every check on: rules, history, recovery, digest; messages through encode and decode, disks as
// bytes.
constexpr const char* attacked = R"json({
  "format": 1, "title": "bench", "protocol": "raft", "nodes": 5, "duration": "20 s",
  "network": {"latency": "uniform 1..5 ms"},
  "disk": {"latency": "uniform 1..2 ms"},
  "workload": {"clients": 4, "rate": "50 /s"},
  "faults": [{"at": "5 s", "crash": "leader", "for": "3 s"}],
  "expect": {"linearizable": true, "recovers_within": "5 s"}})json";

// In these campaigns, generating a run and adding up its result take much of the time.
struct ShortCampaign {
  const char *protocol, *label;
  std::uint64_t runs_per_long_run;
  double most_bare_events;
};
constexpr ShortCampaign short_campaigns[] = {
    {"two_phase_commit", "a run of two_phase_commit, in bare events", 20, 12'000},
    {"bracha", "a run of bracha, in bare events", 4, 60'000}};

struct FuzzBenchFlags {
  bool json = false, memory = false;
  int batches = 5;
  std::uint64_t runs = 300;
};

struct FuzzSpeed {
  double runs = 0, simulated = 0, messages = 0, steps = 0;  // a second
  double bare_events = 0;  // that take as much processor time as one run
};

std::string attack(const std::string& seed) {
  const std::clock_t start = std::clock();
  const Scenario scenario = parse_scenario("bench", attacked, {{"seed", seed}});
  RunOptions options;
  options.keep_history = false;
  const Outcome outcome = execute(scenario, FabricKind::loop, options);
  if (outcome.verdict != RunVerdict::pass)
    throw std::runtime_error("seed " + seed + ": " +
                             (outcome.reasons.empty() ? "no pass" : outcome.reasons.front()));
  return fmt::format("{} {} {} {}", outcome.ended.since_start().seconds(), outcome.delivered,
                     outcome.steps, static_cast<double>(std::clock() - start) / CLOCKS_PER_SEC);
}

// A pool as campaigns have, at work on seeds from `first` on.
FuzzSpeed attack_at_speed(unsigned jobs, std::uint64_t first, std::uint64_t runs) {
  using Steady = std::chrono::steady_clock;
  const NotesInterrupts notes;
  WorkerPool pool(attack, jobs, {.patience = std::chrono::seconds(60)});
  for (std::uint64_t warm_up = 0; warm_up < 10 * std::uint64_t{jobs}; ++warm_up)
    pool.give(warm_up, std::to_string(warm_up + 1));
  while (pool.open() > 0) (void)pool.take(std::chrono::milliseconds(200));

  FuzzSpeed sum;
  double cpu_seconds = 0;
  std::uint64_t given = 0;
  const auto start = Steady::now();
  while (given < runs || pool.open() > 0) {
    if (NotesInterrupts::came()) throw Interrupted();
    while (given < runs && pool.open() < pool.wanted()) {
      pool.give(given, std::to_string(first + given));
      ++given;
    }
    const auto answer = pool.take(std::chrono::milliseconds(200));
    if (!answer) continue;
    double simulated = 0, messages = 0, steps = 0, cpu = 0;
    if (answer->kind != WorkerAnswer::Kind::answered ||
        std::sscanf(answer->text.c_str(), "%lf %lf %lf %lf", &simulated, &messages, &steps, &cpu) !=
            4)
      throw std::runtime_error("bench fuzz: " + answer->text);
    sum.runs += 1;
    sum.simulated += simulated;
    sum.messages += messages;
    sum.steps += steps;
    cpu_seconds += cpu;
  }
  const double wall = std::chrono::duration<double>(Steady::now() - start).count();
  return {sum.runs / wall, sum.simulated / wall, sum.messages / wall, sum.steps / wall,
          in_bare_events(cpu_seconds / sum.runs)};
}

// The batch in the middle, by runs a second; for each of its processes.
FuzzSpeed median_speed(const FuzzBenchFlags& flags, unsigned jobs, Progress& progress,
                       std::uint64_t done) {
  std::vector<FuzzSpeed> speeds;
  for (int batch = 0; batch < flags.batches; ++batch) {
    const std::uint64_t first = 1000 + static_cast<std::uint64_t>(batch) * flags.runs;
    speeds.push_back(attack_at_speed(jobs, first, flags.runs));
    progress.done(done + static_cast<std::uint64_t>(batch) + 1);
  }
  const FuzzSpeed middle = median(speeds, &FuzzSpeed::runs);
  const double each = jobs;
  return {middle.runs / each, middle.simulated / each, middle.messages / each, middle.steps / each,
          middle.bare_events};
}

struct ShortSpeed {
  double runs = 0, steps = 0;  // a processor second, of the campaign and its worker together
  double bare_events = 0;      // that take as much processor time as one run
};

ShortSpeed short_speed(const ShortCampaign& campaign, std::uint64_t long_runs) {
  CampaignPlan plan;
  plan.protocol = campaign.protocol;
  plan.last = long_runs * campaign.runs_per_long_run;
  const double start = cpu_seconds_with_children();
  const CampaignResult result = run_campaign(plan, {});
  const double cpu = cpu_seconds_with_children() - start;
  if (result.interrupted) throw Interrupted();
  if (result.findings > 0 || result.timed_out > 0)
    throw std::runtime_error("bench fuzz: a run of " + plan.protocol + " failed");
  const auto runs = static_cast<double>(result.runs);
  return {runs / cpu, result.steps / cpu, in_bare_events(cpu / runs)};
}

// MiB at most, of the campaign and of the largest of its workers so far.
struct CampaignMemory {
  std::uint64_t runs = 0;
  double campaign = 0, worker = 0;
};

CampaignMemory memory_after(std::uint64_t runs) {
  CampaignPlan plan;
  plan.protocol = "raft";
  plan.last = runs;
  plan.jobs = 2;
  const CampaignResult result = run_campaign(plan, {});
  if (result.interrupted) throw Interrupted();
  return {result.runs, peak_mebibytes(RUSAGE_SELF), peak_mebibytes(RUSAGE_CHILDREN)};
}

void print_row(const std::string& what, double value) {
  fmt::print("{:<64} {:>14.0f}\n", what, value);
}

nlohmann::ordered_json json_of(const FuzzSpeed& speed) {
  return {{"runs_per_s", speed.runs},
          {"sim_seconds_per_s", speed.simulated},
          {"messages_per_s", speed.messages},
          {"steps_per_s", speed.steps}};
}

int bench_fuzz(const FuzzBenchFlags& flags) {
  std::vector<CampaignMemory> memory;
  // First, since a worker's memory counts from what its parent holds; the short one before the
  // long one, since the largest so far is what is told.
  if (flags.memory) memory = {memory_after(1'000), memory_after(10'000)};
  Progress progress("bench", 2 * static_cast<std::uint64_t>(flags.batches));
  const FuzzSpeed one = median_speed(flags, 1, progress, 0);
  const FuzzSpeed two = median_speed(flags, 2, progress, static_cast<std::uint64_t>(flags.batches));
  std::vector<Threshold> thresholds{
      {"run", "a run of 20 s, in bare events", one.bare_events, 600'000},
      {"two_jobs", "a run beside a second process, in runs alone", one.runs / two.runs, 1.5}};
  auto short_runs = nlohmann::ordered_json::object();
  for (const ShortCampaign& campaign : short_campaigns) {
    const ShortSpeed speed = median_of(
        flags.batches, [&] { return short_speed(campaign, flags.runs); }, &ShortSpeed::bare_events);
    short_runs[campaign.protocol] = {{"runs_per_cpu_s", speed.runs},
                                     {"steps_per_cpu_s", speed.steps}};
    thresholds.push_back(
        {campaign.protocol, campaign.label, speed.bare_events, campaign.most_bare_events});
  }
  if (flags.json) {
    auto out = json_of(one);
    out["per_core_with_2_jobs"] = json_of(two);
    out["short_runs"] = short_runs;
    out["thresholds"] = thresholds_json(thresholds);
    auto list = nlohmann::ordered_json::array();
    for (const auto& [runs, campaign, worker] : memory)
      list.push_back({{"runs", runs}, {"campaign_mib", campaign}, {"worker_mib", worker}});
    if (flags.memory) out["memory"] = list;
    fmt::print("{}\n", out.dump());
    return exit_pass;
  }
  fmt::print("5 nodes, 20 s at 50 operations/s, every check on, loop; medians of {} x {} runs\n",
             flags.batches, flags.runs);
  print_row("one process: runs per second", one.runs);
  print_row("simulated seconds per second", one.simulated);
  print_row("delivered messages per second", one.messages);
  print_row("two processes, each: runs per second", two.runs);
  print_row("simulated seconds per second", two.simulated);
  print_row("delivered messages per second", two.messages);
  for (const auto& [protocol, speed] : short_runs.items()) {
    print_row("campaign of " + protocol + ": runs per processor second", speed["runs_per_cpu_s"]);
    print_row("steps per processor second", speed["steps_per_cpu_s"]);
  }
  for (const auto& [runs, campaign, worker] : memory)
    fmt::print("peak memory after {} random runs: campaign {:.0f} MiB, worker {:.0f} MiB\n", runs,
               campaign, worker);
  print_thresholds(thresholds);
  return exit_pass;
}

}  // namespace

Word bench_fuzz_word() {
  Word word("fuzz",
            "Benchmark fuzzing throughput, with long runs, short runs and all checks enabled.");
  auto& flags = word.keep<FuzzBenchFlags>();
  word.flag("--json", flags.json, "print one JSON object");
  word.flag("--batches N", within(flags.batches, 1, 99),
            "number of measurements; the median is reported");
  word.flag("--runs N", within(flags.runs, 1, 1'000'000),
            "long runs per batch; the campaigns of short runs grow with it");
  word.flag("--memory", flags.memory,
            "first measure the memory use of campaigns of 1000 and 10000 runs (takes minutes)");
  word.runs([&] { return bench_fuzz(flags); });
  return word;
}

}  // namespace lockstep::sim
