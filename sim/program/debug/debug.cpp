// lockstep debug: an interactive page for one scenario.
//
// The simulator opens no socket. It hands over to lockstep-debug (node/cmd/debug), which starts
// this subcommand again for each request of the page. A request holds all edits, so no process
// keeps any state, and a protocol that crashes or hangs loses nothing.
#include <fmt/format.h>
#include <unistd.h>

#include <algorithm>
#include <cstdio>
#include <filesystem>
#include <iostream>
#include <iterator>
#include <limits>

#include "sim/base/process/programs.hpp"
#include "sim/program/common/own_command.hpp"
#include "sim/program/common/whole_files.hpp"
#include "sim/program/debug/page.hpp"
#include "sim/program/debug/view.hpp"
#include "sim/program/results/results.hpp"
#include "sim/program/run/scenario_flags.hpp"
#include "sim/program/words.hpp"
#include "sim/scenario/exploration.hpp"
#include "sim/scenario/parse_parts.hpp"
#include "sim/scenario/program_files.hpp"
#include "sim/scenario/read_files.hpp"
#include "sim/search/fuzz/anchor.hpp"
#include "sim/search/fuzz/pretty.hpp"
#include "sim/world/never_seen_text.hpp"
#include "sim/world/trace/json_text.hpp"

namespace lockstep::sim {
namespace debugger {
namespace {

constexpr std::uint32_t most_endpoints = 200;

struct DebugFlags {
  ScenarioFlags scenario;
  std::uint32_t port = 0;
  std::string out = "results/debug";
  bool page = false, answer = false;  // set by the server
};

bool has_schedule(const Scenario& scenario) {
  return scenario.exploration && scenario.exploration->schedule;
}

Scenario load_for_debugging(const ScenarioFlags& flags) {
  Scenario scenario = flags.load();
  if (runs_programs(*scenario.format)) {
    throw ScenarioError(scenario.file, {}, "protocol",
                        "the debugger cannot step through servers; use 'run' and its "
                        "report, or 'replay --until'");
  }
  if (scenario.nodes + scenario.workload.clients > most_endpoints) {
    throw ScenarioError(
        scenario.file, {}, "nodes",
        fmt::format("the debugger shows at most {} nodes and clients; use fewer", most_endpoints));
  }
  return scenario;
}

// The page's list replaces that of the file. A request can change nothing else.
Scenario load_edited(ScenarioFlags flags, Reader& request) {
  for (const std::string key : {"edits", "schedule"}) {
    const auto list = request.take(key);
    if (!list) continue;
    (void)list->items();
    flags.settings.push_back(key + "=" + list->json().dump());
  }
  return load_for_debugging(flags);
}

Destination read_destination(Reader& request, const Scenario& scenario) {
  constexpr std::uint64_t largest = std::numeric_limits<std::int64_t>::max();
  Destination destination;
  destination.position = request.integer("position", 0, 0, largest);
  if (const auto after = request.take("watch_after"))
    destination.watch_after = after->integer(0, largest);
  destination.until_operation_ends = request.boolean("until_operation_ends", false);
  if (const auto trigger = request.take("trigger")) {
    destination.trigger = read_trigger(
        *trigger, {*scenario.format, scenario.nodes, scenario.workload.clients, scenario.duration});
  }
  return destination;
}

Json opening(const Scenario& scenario) {
  Json answer = page_choices(scenario);
  const std::string key = has_schedule(scenario) ? "schedule" : "edits";
  answer["key"] = key;
  answer["list"] = Json::parse(scenario.resolved).value(key, Json::array());
  return answer;
}

// A run fails if it lacks the violation that its scenario expects. In the debugger, that is the
// aim.
bool lacks_expected_violation(const Scenario& scenario, const Outcome& outcome) {
  const auto& allowed = scenario.expect.may_violate;
  const auto counts = [&](const Violation& found) {
    return found.rule == scenario.expect.violates || std::ranges::count(allowed, found.rule) == 0;
  };
  return !scenario.expect.violates.empty() && outcome.verdict == RunVerdict::violated &&
         std::ranges::none_of(outcome.violations, counts);
}

Json outcome_of(const Scenario& scenario, FabricKind fabric) {
  const Outcome outcome = execute(scenario, fabric, {});
  Json unseen = Json::array();
  for (const std::string& condition : scenario.expect.sometimes) {
    if (std::ranges::count(outcome.witnesses, condition) == 0)
      unseen.push_back(never_seen_text(condition));
  }
  return {{"verdict", name_of(outcome.verdict)},
          {"gone", lacks_expected_violation(scenario, outcome) ? scenario.expect.violates : ""},
          {"violated", outcome.violations.empty() ? "" : outcome.violations.front().rule},
          {"digest", digest_text(outcome.digest)},
          {"steps", outcome.steps},
          {"reasons", outcome.reasons},
          {"unseen", unseen}};
}

std::filesystem::path unused_path(const Scenario& scenario, const std::filesystem::path& folder) {
  require_writable(folder);
  const std::string stem = std::filesystem::path(scenario.file).stem().string();
  std::filesystem::path path;
  for (std::uint64_t number = 1; path.empty() || std::filesystem::exists(path); ++number)
    path = folder / fmt::format("{}-{}.json", stem, number);
  return path;
}

void write_scenario(const Scenario& scenario, Json written, const std::filesystem::path& path) {
  written.erase("sweep");
  if (written.contains("expect")) written["expect"].erase("sweep");
  if (written.value("edits", Json::array()).empty()) written.erase("edits");
  Json json = put_down(anchored(written, scenario.file), written, path);
  if (!scenario.network.platform.empty())
    json["network"]["platform"] = std::filesystem::absolute(scenario.network.platform).string();
  write_whole(path, pretty(json));
}

// The digest is that of the file as it was written. The file does not expect a violation that is
// gone, because every run of it would fail.
Json save(const Scenario& scenario, const DebugFlags& flags) {
  const std::string path = unused_path(scenario, flags.out).string();
  Json written = Json::parse(scenario.resolved);
  write_scenario(scenario, written, path);
  Json answer = outcome_of(load_scenario(path), flags.scenario.kind());
  if (answer["gone"] != "") {
    written["expect"].erase("violates");
    write_scenario(scenario, written, path);
  }
  answer["file"] = path;
  answer["command"] = own_command() + " run " + command_argument(path) +
                      (flags.scenario.fabric == "loop" ? " --fabric loop" : "");
  return answer;
}

// Loading SimGrid is most of the time of an early action. Without a platform and without flows,
// both backends give the same trace.
FabricKind fastest_fabric(const Scenario& scenario, FabricKind chosen) {
  return scenario.network.platform.empty() && scenario.network.queues ? FabricKind::loop : chosen;
}

std::string answer_to(const Document& document, const DebugFlags& flags) {
  Reader request(document);
  const std::vector<std::string> questions{"open", "view", "outcome", "save"};
  const std::string& question = questions[request.need("ask").choice(questions)];
  const Scenario scenario = load_edited(flags.scenario, request);
  const Destination destination = read_destination(request, scenario);
  request.finish();
  const FabricKind fabric = fastest_fabric(scenario, flags.scenario.kind());
  if (question == "open") return json_text(opening(scenario));
  if (question == "outcome") return json_text(outcome_of(scenario, fabric));
  if (question == "save") return json_text(save(scenario, flags));
  const View view = has_schedule(scenario) ? view_of_schedule(scenario, destination)
                                           : view_of_run(scenario, fabric, destination);
  return fmt::format(R"({{"state":{},"diagram":{}}})", json_text(view.state), view.diagram);
}

int answer_request(const DebugFlags& flags) {
  const std::string request(std::istreambuf_iterator<char>(std::cin), {});
  // What a protocol prints must not end up in the answer.
  const int output = dup(STDOUT_FILENO);
  dup2(STDERR_FILENO, STDOUT_FILENO);
  const std::string answer = answer_to(Document::from_text("request", request), flags);
  std::fflush(stdout);
  dup2(output, STDOUT_FILENO);
  close(output);
  fmt::print("{}", answer);
  return 0;
}

int start_server(const DebugFlags& flags) {
  const ScenarioFlags& scenario = flags.scenario;
  (void)load_for_debugging(scenario);  // a mistake in the file is reported in the terminal
  if (!std::filesystem::is_regular_file(scenario.file))
    throw BadUsage("the debugger reads the scenario many times; save it as a regular file");
  std::vector<std::string> words{"lockstep-debug", std::to_string(flags.port), own_path(), "debug"};
  const std::string file = scenario.file.starts_with('-') ? "./" + scenario.file : scenario.file;
  words.insert(words.end(), {file, "--fabric=" + scenario.fabric, "--out=" + flags.out});
  if (scenario.seed) words.push_back("--seed=" + std::to_string(*scenario.seed));
  for (const std::string& setting : scenario.settings) words.push_back("--set=" + setting);
  return become_sibling(words);
}

}  // namespace
}  // namespace debugger

Word debug_word() {
  Word word("debug",
            "Serve a local page on which you step through a run, change its messages, timers and "
            "faults, and save the result as a scenario. Stop with Ctrl-C.");
  auto& flags = word.keep<debugger::DebugFlags>();
  flags.scenario.add_to(word, "simgrid", "scenario file, finding of fuzz, or schedule of explore");
  word.flag("--port N", within(flags.port, 0, 65535), "port on 127.0.0.1; 0 chooses a free port");
  word.flag("--out FOLDER", flags.out, "save scenarios in FOLDER");
  word.flag("--page", flags.page, "").hidden = true;
  word.flag("--answer", flags.answer, "").hidden = true;
  word.runs([&flags] {
    if (flags.answer) return debugger::answer_request(flags);
    if (!flags.page) return debugger::start_server(flags);
    fmt::print("{}", debugger::page_html());
    return 0;
  });
  return word;
}

}  // namespace lockstep::sim
