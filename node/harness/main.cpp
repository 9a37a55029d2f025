// lockstep-processes: runs a scenario file against lockstepd processes on this machine. It takes
// the words of `lockstep run`, which starts it for --on processes.
#include <fmt/core.h>

#include <chrono>
#include <optional>

#include "node/harness/capabilities.hpp"
#include "node/harness/protocols/protocol.hpp"
#include "node/harness/world.hpp"
#include "sim/base/process/programs.hpp"
#include "sim/program/common/exit_codes.hpp"
#include "sim/program/common/own_command.hpp"
#include "sim/program/common/terminal.hpp"
#include "sim/program/results/results.hpp"
#include "sim/scenario/parse.hpp"
#include "sim/world/evidence.hpp"
#include "sim/world/trace/json_text.hpp"
#include "sim/world/trace/story.hpp"
#include "support/command_line/word.hpp"

namespace lockstep::processes {
namespace {

struct RunFlags {
  std::string file, out = "results/runs", program = sibling("lockstepd");
  std::vector<std::string> settings;
  std::optional<std::uint64_t> seed, shiviz_events;
  bool json = false, quiet = false;
};

std::string command_line(const RunFlags& flags) {
  std::string line =
      sim::recorded_command() + " run " + sim::command_argument(flags.file) + " --on processes";
  if (flags.seed) line += " --seed " + std::to_string(*flags.seed);
  for (const auto& setting : flags.settings) line += " --set " + shell_word(setting);
  return line;
}

void print_story(const sim::Scenario& scenario, const sim::Recording& recording,
                 const sim::Outcome& outcome) {
  fmt::print("{}\n", sim::emphasised(scenario.title));
  if (!scenario.why.empty()) fmt::print("{}\n", scenario.why);
  fmt::print("\n");
  for (const auto& line : differences(scenario))
    fmt::print("differs from the simulator: {}\n", line);
  for (const auto& line : sim::tell_story(recording.lines(), outcome.history, scenario.protocol))
    fmt::print("{}\n", line);
  fmt::print("\n");
}

std::string write(sim::RunFolder& folder, const sim::RunRecord& record) {
  // What nodes left on their disks is of use where something broke.
  if (record.outcome->verdict == sim::RunVerdict::pass) {
    std::filesystem::remove_all(folder.partial() / "nodes" / "keys");
    for (std::uint32_t n = 1; n <= record.scenario->nodes; ++n)
      std::filesystem::remove_all(folder.partial() / "nodes" / fmt::format("n{}", n) / "data");
  }
  write_run(folder, record);
  return folder.complete().string();
}

int run(const RunFlags& flags) {
  const sim::Scenario scenario =
      sim::load_scenario(flags.file, sim::overrides_from(flags.file, flags.settings, flags.seed));
  require_possible(scenario);
  require_runnable(flags.program);
  sim::RunFolder folder(flags.out, scenario);
  const auto start = std::chrono::steady_clock::now();
  sim::Outcome outcome;
  sim::Recording recording(~std::uint64_t{0});
  try {
    ProcessWorld world(scenario, {flags.program, folder.partial()});
    outcome = world.run();
    for (const auto& line : world.trace()) recording(sim::TraceLine(line));
  } catch (const Interrupted&) {
    fmt::print(stderr,
               "\nlockstep: interrupted; the results in {} are incomplete and may be deleted\n",
               folder.partial().string());
    return sim::exit_interrupted;
  }
  const std::chrono::duration<double> wall = std::chrono::steady_clock::now() - start;
  const nlohmann::ordered_json more{{"differences", differences(scenario)},
                                    {"unknowable_witnesses", protocol_of(scenario)->unknowable()}};
  sim::RunRecord record{&scenario,           &outcome,     &recording, "processes",
                        command_line(flags), wall.count(), more};
  if (flags.shiviz_events) record.shiviz = {*flags.shiviz_events, std::size_t{64} << 20};
  const std::string path = write(folder, record);
  const int code = exit_code(outcome.verdict);
  if (flags.json) {
    auto summary = summary_json(record);
    summary["path"] = path;
    fmt::print("{}\n", sim::json_text(summary));
    return code;
  }
  if (!flags.quiet) {
    print_story(scenario, recording, outcome);
    fmt::print("judged: {}\n", sim::evidence_of(outcome).text());
    fmt::print("report: {}/report.html\n", path);
  }
  for (const auto& reason : outcome.reasons) fmt::print("{}\n", reason);
  if (!scenario.expect.violates.empty() && outcome.verdict == sim::RunVerdict::pass)
    fmt::print("violated as expected: {}\n", scenario.expect.violates);
  fmt::print("verdict: {}  digest: none  seed: {}  fabric: processes  steps: {}\n",
             sim::coloured_verdict(outcome.verdict), scenario.seed, outcome.steps);
  return code;
}

int run_command(int argc, char** argv) {
  RunFlags flags;
  command_line::Word run_word(
      "run", "Run a scenario once, print its timeline and verdict, and write a report.");
  run_word.argument("FILE", flags.file, "scenario file");
  run_word.flag("--seed N", flags.seed, "override the scenario's seed");
  run_word.flag("--set PATH=VALUE", flags.settings, "override a scenario value; may be repeated");
  run_word.flag("--out FOLDER", flags.out, "write results to FOLDER/<scenario>/<stamp>/");
  run_word.flag("--lockstepd FILE", flags.program, "path of the lockstepd program");
  run_word.flag("--shiviz-events N", flags.shiviz_events,
                "maximum number of events in trace.shiviz; the most significant are kept");
  run_word.flag("--json", flags.json, "print only one JSON object");
  run_word.flag("--quiet", flags.quiet, "print only the verdict");
  run_word.runs([&] { return run(flags); });
  command_line::Word program("lockstep-processes",
                             "Runs a scenario against lockstepd processes on this machine.");
  program.words = {run_word};
  return command_line::start(program, argc, argv);
}

}  // namespace
}  // namespace lockstep::processes

int main(int argc, char** argv) {
  using namespace lockstep;
  try {
    return processes::run_command(argc, argv);
  } catch (const sim::ScenarioError& error) {
    fmt::print(stderr, "{}\n", error.what());
    return sim::exit_bad_scenario;
  } catch (const sim::OutputError& error) {
    fmt::print(stderr, "{}\n", error.what());
    return sim::exit_cannot_create;
  } catch (const std::exception& error) {
    fmt::print(stderr, "lockstep: {}\n", error.what());
    return sim::exit_internal;
  }
}
