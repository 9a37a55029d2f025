// bench sim: how fast the simulator is, as medians and as ratios to something run beside it.
#include <fmt/core.h>

#include <chrono>
#include <ctime>
#include <nlohmann/json.hpp>
#include <string>

#include "core/base/check.hpp"
#include "sim/program/bench/bare_loop.hpp"
#include "sim/program/bench/measure.hpp"
#include "sim/program/bench/python_steps.hpp"
#include "sim/program/bench/thresholds.hpp"
#include "sim/program/bench/words.hpp"
#include "sim/program/common/exit_codes.hpp"
#include "sim/program/common/terminal.hpp"
#include "sim/program/run/execute.hpp"
#include "sim/scenario/parse.hpp"

namespace lockstep::sim {
namespace {

using Clock = std::chrono::steady_clock;

constexpr const char* cluster = R"json({
  "format": 1, "title": "bench", "why": "bench", "source": "bench",
  "protocol": "raft", "nodes": 5, "seed": 1,
  "network": {"latency": "constant 1 ms", "wire": false},
  "workload": {"clients": 4}})json";

struct Load {
  const char* name;
  Overrides settings;
};
// Small messages in their usual mix: single operations, reads, heartbeats.
const Load messages_load{"messages", {{"duration", "30 s"}, {"workload.pipeline", "4"}}};
// The same with a latency of its own for every message, so that SimGrid's clock moves for each.
const Load scattered_load{
    "scattered",
    {{"duration", "60 s"}, {"workload.pipeline", "4"}, {"network.latency", "uniform 1..3 ms"}}};
// Writes only, many open at once: what batching and pipelining make of it.
const Load commits_load{
    "commits",
    {{"duration", "1 s"}, {"workload.pipeline", "256"}, {"workload.mix", R"({"put": 1})"}}};
// The load of the usual scenario.
const Load steady_load{"steady", {{"duration", "500 s"}, {"workload.rate", "50 /s"}}};

struct Measured {
  double seconds = 0;
  double cpu_seconds = 0;  // what small differences are taken of: it does not see other processes
  double steps = 0, delivered = 0, commits = 0, simulated_seconds = 0;
};

Measured measure(const Load& load, FabricKind fabric, const RunOptions& options = {},
                 const Overrides& more = {}) {
  Overrides settings = load.settings;
  settings.insert(settings.end(), more.begin(), more.end());
  const Scenario scenario = parse_scenario("bench", cluster, settings);
  const auto start = Clock::now();
  const std::clock_t cpu_start = std::clock();
  const Outcome outcome = execute(scenario, fabric, options);
  const double cpu = static_cast<double>(std::clock() - cpu_start) / CLOCKS_PER_SEC;
  const std::chrono::duration<double> spent = Clock::now() - start;
  if (outcome.verdict != RunVerdict::pass) {
    throw std::runtime_error(fmt::format("bench {}: verdict {}: {}", load.name,
                                         name_of(outcome.verdict),
                                         outcome.reasons.empty() ? "" : outcome.reasons.front()));
  }
  return {spent.count(),
          cpu,
          static_cast<double>(outcome.steps),
          static_cast<double>(outcome.delivered),
          outcome.figure("entries_committed"),
          scenario.duration.seconds()};
}

// SimGrid serves one run a process, so every measurement there has a process of its own, and the
// loop the same, to be fair.
Measured measure_apart(const Load& load, FabricKind fabric) {
  return in_own_process([&] { return measure(load, fabric); });
}

// One run with the digest against the mean of the runs without it before and after. Short ones, and
// many: the machine's speed drifts by more than the digest costs.
double digest_ratio() {
  const Overrides brief{{"duration", "3 s"}};
  RunOptions no_digest;
  no_digest.digest = false;
  const double before = measure(messages_load, FabricKind::loop, no_digest, brief).cpu_seconds;
  const double with = measure(messages_load, FabricKind::loop, {}, brief).cpu_seconds;
  const double after = measure(messages_load, FabricKind::loop, no_digest, brief).cpu_seconds;
  return with * 2 / (before + after);
}

struct Start {
  double seconds = 0, mebibytes = 0;
};

// Ten thousand Bully processes, platform and all, from nothing to the end of their first second.
Start start_ten_thousand(FabricKind fabric) {
  const auto start = Clock::now();
  const Scenario scenario = parse_scenario(
      "bench", R"json({"format": 1, "title": "bench", "protocol": "bully", "nodes": 10000,
                         "duration": "1 s", "config": {"start_with_highest": true}})json");
  const Outcome outcome = execute(scenario, fabric);
  const std::chrono::duration<double> spent = Clock::now() - start;
  check(outcome.verdict == RunVerdict::pass, "ten thousand processes start");
  return {spent.count(), peak_mebibytes()};
}

struct Rate {
  double per_second = 0;
  double bare_events = 0;  // that take as much processor time as one of the counted things
};

Rate median_rate(int runs, const Load& load, double Measured::*count, const Overrides& more = {}) {
  std::vector<double> rates, costs;
  for (int run = 0; run < runs; ++run) {
    const Measured m = measure(load, FabricKind::loop, {}, more);
    rates.push_back(m.*count / m.seconds);
    costs.push_back(in_bare_events(m.cpu_seconds / (m.*count)));
  }
  return {median(rates), median(costs)};
}

struct SimBench {
  Start ten_thousand, ten_thousand_on_loop;
  Rate messages, messages_wire, commits, sim_seconds;
  double ratio_bare = 0, bare_ns = 0;
  double simgrid_messages = 0, simgrid_extra_us = 0, simgrid_ratio = 0;
  double digest_percent = 0, trace_percent = 0;
  std::optional<double> python_steps;
};

SimBench bench_sim(int runs) {
  SimBench b;
  Progress progress("bench", 7);
  // First, while this process is small: a child's memory counts from what its parent holds.
  if (simgrid_is_built()) {
    b.ten_thousand = in_own_process([] { return start_ten_thousand(FabricKind::simgrid); });
    b.ten_thousand_on_loop = in_own_process([] { return start_ten_thousand(FabricKind::loop); });
  }
  measure(messages_load, FabricKind::loop);  // warm-up
  progress.done(1);
  b.messages = median_rate(runs, messages_load, &Measured::delivered);
  b.messages_wire =
      median_rate(runs, messages_load, &Measured::delivered, {{"network.wire", "true"}});
  progress.done(2);
  b.commits = median_rate(runs, commits_load, &Measured::commits);
  b.sim_seconds = median_rate(runs, steady_load, &Measured::simulated_seconds);
  progress.done(3);
  // In pairs, so that a drift of the machine's speed cancels.
  std::vector<double> bare, ratio, without, traced;
  for (int i = 0; i < runs; ++i) {
    const Measured full = measure(messages_load, FabricKind::loop);
    const double loop_ns = bare_loop_ns_per_event(static_cast<std::uint64_t>(full.steps));
    bare.push_back(loop_ns);
    ratio.push_back(full.cpu_seconds * 1e9 / full.steps / loop_ns);
    for (int pair = 0; pair < 20; ++pair) without.push_back(digest_ratio());
    std::uint64_t lines = 0;
    RunOptions trace;
    trace.listener = [&lines](TraceLine&&) { ++lines; };
    traced.push_back(
        measure(messages_load, FabricKind::loop, trace, {{"duration", "20 s"}}).seconds /
        measure(messages_load, FabricKind::loop, {}, {{"duration", "20 s"}}).seconds);
  }
  b.bare_ns = median(bare);
  b.ratio_bare = median(ratio);
  b.digest_percent = (median(without) - 1) * 100;
  b.trace_percent = (median(traced) - 1) * 100;
  progress.done(5);
  if (simgrid_is_built()) {
    std::vector<double> speed, extra, slowdown;
    for (int i = 0; i < runs; ++i) {
      const Measured loop = measure_apart(scattered_load, FabricKind::loop);
      const Measured simgrid = measure_apart(scattered_load, FabricKind::simgrid);
      speed.push_back(simgrid.delivered / simgrid.seconds);
      extra.push_back((simgrid.seconds - loop.seconds) * 1e6 / simgrid.delivered);
      slowdown.push_back(simgrid.cpu_seconds / loop.cpu_seconds);
    }
    b.simgrid_ratio = median(slowdown);
    b.simgrid_messages = median(speed);
    b.simgrid_extra_us = median(extra);
  }
  if (const auto speeds = python_steps_per_second(runs); !speeds.empty())
    b.python_steps = median(speeds);
  return b;
}

std::vector<Threshold> sim_thresholds(const SimBench& b) {
  std::vector<Threshold> all{
      {"message", "loop: a delivered message, in bare events", b.messages.bare_events, 55},
      {"commit", "loop: a committed entry, in bare events", b.commits.bare_events, 550},
      {"sim_second", "loop: a simulated second, in bare events", b.sim_seconds.bare_events, 25'000},
      {"digest", "a run with its digest, in runs without", 1 + b.digest_percent / 100, 1.1}};
  if (simgrid_is_built()) {
    const Start &simgrid = b.ten_thousand, &loop = b.ten_thousand_on_loop;
    all.push_back({"simgrid", "SimGrid: a run, in runs on the loop", b.simgrid_ratio, 2.5});
    all.push_back({"simgrid_start", "SimGrid: the start of 10000 nodes, in starts on the loop",
                   simgrid.seconds / loop.seconds, 10});
    all.push_back({"simgrid_memory", "SimGrid: their memory, in that on the loop",
                   simgrid.mebibytes / loop.mebibytes, 6});
  }
  if (b.python_steps) {
    all.push_back(
        {"python_step", "Python: a step, in bare events", 1e9 / *b.python_steps / b.bare_ns, 2000});
  }
  return all;
}

void print_sim(const SimBench& b, int runs) {
  const auto row = [](const char* what, double value, int decimals = 0) {
    fmt::print("{:<64} {:>14.{}f}\n", what, value, decimals);
  };
  fmt::print("5 nodes, 4 clients, every check on, trace text off; medians of {} runs\n", runs);
  row("loop: delivered messages per second", b.messages.per_second);
  row("loop: the same, every message through encode and decode", b.messages_wire.per_second);
  row("loop: committed entries per second (pipelined clients)", b.commits.per_second);
  row("loop: simulated seconds per second at 50 operations/s", b.sim_seconds.per_second);
  row("a bare event loop, ns per event", b.bare_ns, 1);
  row("one step with all checks against a bare event, times", b.ratio_bare, 1);
  if (simgrid_is_built()) {
    row("SimGrid: delivered messages per second", b.simgrid_messages);
    row("SimGrid: extra cost over the loop, us per message", b.simgrid_extra_us, 3);
    row("SimGrid: 10000 Bully nodes start and run 1 s, seconds", b.ten_thousand.seconds, 2);
    row("SimGrid: the same, MiB at most", b.ten_thousand.mebibytes);
  }
  row("digest: cost in percent", b.digest_percent, 1);
  row("full trace (every step as text): cost in percent", b.trace_percent);
  const char* const python = "Python: steps per second of the ring election, with its checks";
  b.python_steps ? row(python, *b.python_steps)
                 : fmt::print("{:<64} {:>14}\n", python, "no python3");
  print_thresholds(sim_thresholds(b));
}

nlohmann::ordered_json sim_json(const SimBench& b) {
  nlohmann::ordered_json out;
  out["loop"] = {{"messages_per_s", b.messages.per_second},
                 {"commits_per_s", b.commits.per_second},
                 {"sim_seconds_per_s", b.sim_seconds.per_second},
                 {"ratio_to_bare_loop", b.ratio_bare},
                 {"messages_per_s_through_wire", b.messages_wire.per_second},
                 {"bare_loop_ns_per_event", b.bare_ns}};
  out["simgrid"] = nullptr;
  if (simgrid_is_built()) {
    out["simgrid"] = {{"messages_per_s", b.simgrid_messages},
                      {"extra_us_per_message", b.simgrid_extra_us},
                      {"start_10000_s", b.ten_thousand.seconds},
                      {"start_10000_mib", b.ten_thousand.mebibytes}};
  }
  out["digest"] = {{"cost_percent", b.digest_percent}};
  out["trace"] = {{"cost_percent", b.trace_percent}};
  out["python"] = nullptr;
  if (b.python_steps) out["python"] = {{"steps_per_s", *b.python_steps}};
  out["thresholds"] = thresholds_json(sim_thresholds(b));
  return out;
}

struct SimBenchFlags {
  bool json = false;
  bool quick = false;
  int runs = 5;
};

int bench_and_print(const SimBenchFlags& flags) {
  const int runs = flags.quick ? 1 : flags.runs;
  const SimBench b = bench_sim(runs);
  if (flags.json) {
    fmt::print("{}\n", sim_json(b).dump());
  } else {
    print_sim(b, runs);
  }
  return exit_pass;
}

}  // namespace

Word bench_sim_word() {
  Word word("sim",
            "Measure the simulator: messages, commits and simulated seconds per second, on both "
            "network backends.");
  auto& flags = word.keep<SimBenchFlags>();
  word.flag("--json", flags.json, "print one JSON object");
  word.flag("--quick", flags.quick, "finish within a minute: one measurement of each kind");
  word.flag("--runs N", within(flags.runs, 1, 99),
            "measurements of each kind; medians are printed");
  word.runs([&] { return bench_and_print(flags); });
  return word;
}

}  // namespace lockstep::sim
