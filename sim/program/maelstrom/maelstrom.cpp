// maelstrom test: runs a program that was written for Maelstrom, with Maelstrom's options.
#include <fmt/format.h>
#include <signal.h>
#include <unistd.h>

#include <chrono>
#include <cmath>

#include "sim/hosted/maelstrom/settings.hpp"
#include "sim/hosted/maelstrom/workload.hpp"
#include "sim/program/common/exit_codes.hpp"
#include "sim/program/common/own_command.hpp"
#include "sim/program/common/terminal.hpp"
#include "sim/program/maelstrom/node_logs.hpp"
#include "sim/program/results/judged_file.hpp"
#include "sim/program/run/execute.hpp"
#include "sim/program/words.hpp"
#include "sim/scenario/reader.hpp"
#include "sim/search/fuzz/anchor.hpp"
#include "sim/search/fuzz/pretty.hpp"
#include "sim/world/trace/client_story.hpp"
#include "sim/world/trace/json_text.hpp"
#include "sim/world/trace/story.hpp"

namespace lockstep::sim {
namespace {

using maelstrom::TestOptions;

constexpr std::uint64_t recorded_steps = 100'000;

maelstrom::Settings test_settings(const Scenario& scenario) {
  const Document document = Document::from_text(scenario.file, scenario.config);
  Reader config(document);
  return maelstrom::read_settings(config, scenario.nodes);
}

void print_differing_names(const maelstrom::Settings& settings) {
  std::string clauses;
  for (std::uint32_t node = 0; node < settings.nodes; ++node) {
    const std::string ours = fmt::format("n{}", settings.id_of(node).value());
    if (ours != settings.name_of(node))
      clauses += fmt::format(", {} is the program's {}", ours, settings.name_of(node));
  }
  if (!clauses.empty()) fmt::print("In the following faults{}.\n", clauses);
}

void print_statistics(const RunRecord& record) {
  const Scenario& scenario = *record.scenario;
  const Outcome& outcome = *record.outcome;
  fmt::print("{}\n", emphasised(scenario.title));
  std::vector<TraceLine> faults;
  for (const TraceLine& line : record.recording->lines()) {
    const auto* fault = std::get_if<TracedFault>(&line);
    if (fault != nullptr && fault->kind != "skipped") faults.push_back(line);
  }
  if (!faults.empty()) print_differing_names(test_settings(scenario));
  const auto timeline = faults.empty() ? tell_clients(faults, outcome.history, outcome.ended)
                                       : tell_story(faults, outcome.history, scenario.protocol);
  for (const std::string& line : timeline) fmt::print("{}\n", line);
  if (!outcome.history.empty()) {
    fmt::print("server messages: {:.0f}, or {:.2f} per operation\n",
               outcome.figure("server_messages"), outcome.figure("messages_per_op"));
  }
  if (const double median = outcome.figure("stable_latency_p50_ms"); !std::isnan(median)) {
    fmt::print("stable latency: median {:.0f} ms, p95 {:.0f} ms, maximum {:.0f} ms\n", median,
               outcome.figure("stable_latency_p95_ms"), outcome.figure("stable_latency_max_ms"));
  }
  fmt::print("time: {:.1f} s simulated in {:.1f} s\n", outcome.ended.since_start().seconds(),
             record.wall_seconds);
}

void print_verdict(const RunRecord& record, const std::string& path, bool in_full) {
  const Outcome& outcome = *record.outcome;
  if (!path.empty()) {
    fmt::print("report: {0}/report.html\nlogs: {0}/node-logs\n", path);
    if (outcome.verdict == RunVerdict::violated && outcome.digest != 0)
      fmt::print("to find a smaller failing test: {} shrink {}\n", own_command(),
                 command_argument(path + "/scenario.json"));
  }
  if (in_full) fmt::print("{}", outcome.checks.judged_line());
  for (const std::string& reason : outcome.reasons) fmt::print("{}\n", reason);
  fmt::print("verdict: {}  digest: {}  seed: {}  steps: {}\n", coloured_verdict(outcome.verdict),
             outcome.digest == 0 ? "none" : digest_text(outcome.digest), record.scenario->seed,
             outcome.steps);
}

std::string write_results(const TestOptions& options, const RunRecord& record,
                          const maelstrom::NodeLogs& logs, const judging::HistoryKeeper& judged) {
  RunFolder folder(options.out, *record.scenario);
  const Json typed{{"config", Json::object({{"bin", options.bin}})}};
  folder.write("scenario.json", pretty(put_down(Json::parse(record.scenario->effective), typed,
                                                folder.partial() / "scenario.json")));
  logs.write(folder);
  write_judged_file(folder, *record.outcome, judged.kept());
  write_run(folder, record);
  return folder.complete().string();
}

// Of several seeds, only the last one and one that does not pass are reported in full.
int test_seed(const TestOptions& options, std::uint64_t seed, bool is_last) {
  const Scenario scenario = options.scenario(seed);
  Recording recording(options.no_write ? 0 : recorded_steps);
  maelstrom::NodeLogs logs(options, test_settings(scenario));
  RunOptions run;
  if (!options.no_write || !options.json || options.log_stderr || options.log_net_send ||
      options.log_net_recv) {
    run.listener = [&](TraceLine&& line) {
      if (auto* step = std::get_if<TracedStep>(&line)) logs.take_from(*step);
      recording(std::move(line));
    };
  }
  const auto start = std::chrono::steady_clock::now();
  judging::HistoryKeeper judged;
  const Outcome outcome = execute(scenario, FabricKind::loop, run);
  const std::chrono::duration<double> wall = std::chrono::steady_clock::now() - start;

  const RunRecord record{&scenario,
                         &outcome,
                         &recording,
                         outcome.digest == 0 ? "real time" : "loop",
                         recorded_command() + " run scenario.json --fabric loop",
                         wall.count(),
                         {}};
  const bool in_full = is_last || outcome.verdict != RunVerdict::pass;
  const std::string path =
      in_full && !options.no_write ? write_results(options, record, logs, judged) : "";
  if (options.json) {
    auto summary = summary_json(record);
    summary["path"] = path;
    fmt::print("{}\n", json_text(summary));
  } else {
    if (in_full) print_statistics(record);
    print_verdict(record, path, in_full);
  }
  std::fflush(stdout);
  return exit_code(outcome.verdict);
}

int test_program(const TestOptions& options) {
  if (const auto problem = maelstrom::program_problem(options.bin)) {
    fmt::print(stderr, "--bin: {}\n", *problem);
    return exit_no_input;
  }
  if (!options.no_write) require_writable(options.out);
  // The nodes end with this process.
  for (const int number : {SIGINT, SIGTERM}) signal(number, [](int) { _exit(exit_interrupted); });
  int code = exit_pass;
  for (std::uint64_t run = 0; run < options.test_count && code == exit_pass; ++run)
    code = test_seed(options, options.seed + run, run + 1 == options.test_count);
  return code;
}

int list_reports(const std::string& out) {
  fmt::print(
      "Lockstep needs no web server. Each test writes a report.html to open in a browser.\n");
  bool found = false;
  for (const std::string& workload : maelstrom::workload_names()) {
    const std::string report = fmt::format("{}/maelstrom-{}/latest/report.html", out, workload);
    if (access(report.c_str(), F_OK) != 0) continue;
    fmt::print("{}\n", report);
    found = true;
  }
  if (!found)
    fmt::print("There is no report in {}; run {} maelstrom test first.\n", out, own_command());
  return exit_pass;
}

Word maelstrom_serve_word() {
  Word serve("serve", "List the latest report of each workload. Reports need no web server.");
  auto& out = serve.keep<TestOptions>().out;
  serve.flag("--out FOLDER", out, "the folder to which the tests wrote their results");
  serve.runs([&] { return list_reports(out); });
  return serve;
}

}  // namespace

Word maelstrom_word() {
  Word test("test",
            "Run a Maelstrom workload against a program, in virtual time. Exit 0 for pass, 1 for "
            "violated, 2 for undecided.");
  auto& options = test.keep<TestOptions>();
  options.add_to(test);
  test.runs([&] { return test_program(options); });
  Word word("maelstrom", "Test an unmodified Maelstrom program, repeatably.");
  word.words = {test, maelstrom_serve_word()};
  return word;
}

}  // namespace lockstep::sim
