// calibrate: measures what computing costs on real processes, for a scenario's `processors`.
#include <fmt/format.h>
#include <sched.h>

#include <algorithm>
#include <filesystem>

#include "core/text/to_text.hpp"
#include "sim/hosted/maelstrom/scratch_directory.hpp"
#include "sim/program/common/exit_codes.hpp"
#include "sim/program/common/whole_files.hpp"
#include "sim/program/words.hpp"
#include "sim/real/cost_profile.hpp"
#include "sim/real/run.hpp"
#include "sim/scenario/parse.hpp"
#include "sim/world/fabric/fabric.hpp"
#include "sim/world/registry.hpp"

namespace lockstep::sim {
namespace {

struct CalibrateFlags {
  std::string file;
  std::vector<std::string> settings;
  std::optional<std::string> out;
  std::optional<std::uint64_t> cpu;
  bool check = false, json = false;
};

struct Measurement {
  real::CostProfile profile;
  real::Result result;
};

// Faults would end the processes that measure, and expectations are not about costs.
Scenario load_for_measuring(const CalibrateFlags& flags, const Overrides& more) {
  Overrides overrides = overrides_from(flags.file, flags.settings, std::nullopt);
  overrides.insert(overrides.end(), {{"faults", "[]"}, {"expect", "{}"}, {"sweep", "{}"}});
  overrides.insert(overrides.end(), more.begin(), more.end());
  return load_scenario(flags.file, overrides);
}

// This program repeats the nodes' steps, so it must not compete with them for their core.
void leave_core_to_nodes(std::size_t core) {
  cpu_set_t allowed;
  if (sched_getaffinity(0, sizeof allowed, &allowed) != 0 || !CPU_ISSET(core, &allowed))
    throw BadUsage(fmt::format("--cpu: core {} is not available; see `taskset -cp $$`", core));
  CPU_CLR(core, &allowed);
  if (sched_setaffinity(0, sizeof allowed, &allowed) != 0)
    throw BadUsage("--cpu needs a second core for this program; leave the flag out");
}

Measurement measure(const Scenario& scenario, const CalibrateFlags& flags) {
  const maelstrom::ScratchDirectory folder;
  Measurement found;
  real::Placement placement;
  placement.folder = folder.path();
  placement.core = flags.cpu;
  placement.profile = &found.profile;
  placement.times_steps = !flags.check;
  found.result = real::run(scenario, placement, {});
  if (const auto& violations = found.result.outcome.violations; !violations.empty())
    throw real::RunFailed(fmt::format(
        "the run on real processes violated {}: {}; examine it with `lockstep run --on processes "
        "--node generic`",
        in_quotes(violations.front().rule), violations.front().text));
  if (scenario.workload.clients > 0 && found.result.outcome.figure("operations_ok") == 0)
    throw real::RunFailed(
        "no operation succeeded on the real processes; raise the duration or the timeouts");
  for (const std::string& difference : found.result.differences) {
    if (difference.starts_with("time:")) fmt::print(stderr, "lockstep: {}\n", difference);
  }
  return found;
}

double seconds_of_load(const Scenario& scenario) {
  const Instant end = Instant() + scenario.duration;
  return (std::min(scenario.workload.stop.value_or(end), end) - scenario.workload.start).seconds();
}

double throughput(const Scenario& scenario, const Outcome& outcome) {
  return outcome.find_figure("window_throughput_per_s")
      .value_or(outcome.figure("operations_ok") / seconds_of_load(scenario));
}

Json file_of(const ProcessorCosts& costs, const Scenario& scenario) {
  const auto text = [](Duration cost) { return fmt::format("{:.3f} us", cost.seconds() * 1e6); };
  Json file = {{"protocol", scenario.protocol},
               {"source",
                fmt::format("lockstep calibrate, with {} nodes and {} clients for {}",
                            scenario.nodes, scenario.workload.clients, to_text(scenario.duration))},
               {"step", text(costs.step)},
               {"request", text(costs.request)},
               {"message_types", Json::object()},
               {"signature", text(costs.signature)},
               {"verification", text(costs.verification)},
               {"send", text(costs.send)},
               {"receive", text(costs.receive)},
               {"byte", fmt::format("{:.3f} ns", static_cast<double>(costs.byte_ps) / 1000)},
               {"sync", text(costs.sync)}};
  for (const auto& [type, cost] : costs.message_types) file["message_types"][type] = text(cost);
  return file;
}

int calibrate(const CalibrateFlags& flags) {
  const Overrides without_costs{{"processors", "{}"}};  // their file need not exist yet
  const Scenario scenario = load_for_measuring(flags, without_costs);
  const std::filesystem::path out = flags.out.value_or(scenario.protocol + "_costs.json");
  if (std::error_code absent; std::filesystem::equivalent(out, flags.file, absent))
    throw BadUsage("--out names the scenario itself; name another file");
  const real::CostProfile profile = measure(scenario, flags).profile;
  ProcessorCosts costs = real::costs_of(profile);
  if (scenario.workload.clients > 0) {
    const std::uint32_t bytes = scenario.workload.value_bytes;
    Overrides resized = without_costs;
    resized.emplace_back("workload.value_bytes", bytes <= 512 ? "2048" : "16");
    costs = real::costs_of(profile, measure(load_for_measuring(flags, resized), flags).profile);
  }
  const std::string text = file_of(costs, scenario).dump(2) + "\n";
  write_whole(out, text);
  fmt::print("{}", text);
  if (flags.json) return exit_pass;
  if (costs.byte_ps == 0)
    fmt::print("No cost per byte could be measured; the other costs include it.\n");
  fmt::print("Wrote {}. Use it in a scenario with \"processors\": {{ \"costs\": {} }}\n",
             out.string(), Json(out.string()).dump());
  return exit_pass;
}

int check_prediction(const CalibrateFlags& flags) {
  Overrides one_core;
  if (!load_for_measuring(flags, {}).processors)
    throw ScenarioError(flags.file, {}, "processors",
                        "--check needs costs; run `lockstep calibrate` and name its file here");
  if (flags.cpu) one_core = {{"processors.hosts", "1"}, {"processors.cores", "1"}};
  const Scenario scenario = load_for_measuring(flags, one_core);
  if (scenario.workload.clients == 0 || seconds_of_load(scenario) <= 0)
    throw ScenarioError(flags.file, {}, "workload",
                        "--check compares throughputs; add clients that start before the end");
  const Measurement found = measure(scenario, flags);
  const double measured = throughput(scenario, found.result.outcome);
  const double simulated =
      throughput(scenario, runner_of(scenario.protocol)(scenario, *make_loop_fabric(scenario), {}));
  const double cores = found.profile.processes.total.seconds() / scenario.duration.seconds();
  if (flags.json) {
    const Json answer = {
        {"measured_per_s", measured}, {"simulated_per_s", simulated}, {"busy_cores", cores}};
    fmt::print("{}\n", answer.dump());
  } else {
    fmt::print("measured:  {:.0f} operations/s; the nodes kept {:.2f} cores busy over the run\n",
               measured, cores);
    fmt::print("simulated: {:.0f} operations/s ({:+.1f} %)\n", simulated,
               100 * (simulated / measured - 1));
  }
  return exit_pass;
}

}  // namespace

Word calibrate_word() {
  Word word("calibrate",
            "Run a scenario on real processes, measure the CPU time of their steps, messages, "
            "bytes and signatures, and write these costs to a file for the key processors.costs.");
  auto& flags = word.keep<CalibrateFlags>();
  word.argument("FILE", flags.file, "scenario file");
  word.flag("--out FILE", flags.out, "write the costs to FILE (default: PROTOCOL_costs.json)");
  word.flag("--cpu N", within(flags.cpu, 0, CPU_SETSIZE - 1), "run all nodes on core number N");
  word.flag("--check", flags.check,
            "measure no costs, but compare the simulated throughput with the real one");
  word.flag("--set PATH=VALUE", flags.settings,
            "override a scenario value, as in --set nodes=7; may be repeated");
  word.flag("--json", flags.json, "print only one JSON object on stdout");
  word.runs([&] {
    if (flags.check && flags.out) throw BadUsage("--check writes no file; leave --out out");
    if (flags.cpu) leave_core_to_nodes(*flags.cpu);
    return flags.check ? check_prediction(flags) : calibrate(flags);
  });
  return word;
}

}  // namespace lockstep::sim
