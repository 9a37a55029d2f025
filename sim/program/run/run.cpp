#include "sim/program/run/run.hpp"

#include <fmt/format.h>
#include <signal.h>
#include <unistd.h>

#include <algorithm>
#include <chrono>
#include <cstring>
#include <filesystem>

#include "core/text/to_text.hpp"
#include "sim/base/file_extension.hpp"
#include "sim/base/process/programs.hpp"
#include "sim/program/common/exit_codes.hpp"
#include "sim/program/common/flag_order.hpp"
#include "sim/program/common/interrupts.hpp"
#include "sim/program/common/own_command.hpp"
#include "sim/program/common/repeated_reason.hpp"
#include "sim/program/common/terminal.hpp"
#include "sim/program/common/unused_flags.hpp"
#include "sim/program/results/judged_file.hpp"
#include "sim/program/results/node_files.hpp"
#include "sim/program/results/program_logs.hpp"
#include "sim/program/results/results.hpp"
#include "sim/program/results/samples.hpp"
#include "sim/program/results/utilisation_files.hpp"
#include "sim/program/run/causal_chain.hpp"
#include "sim/program/run/debugging.hpp"
#include "sim/program/run/idle_faults.hpp"
#include "sim/program/run/scenario_flags.hpp"
#include "sim/program/run/server_watch.hpp"
#include "sim/program/run/suite.hpp"
#include "sim/program/run/twice.hpp"
#include "sim/scenario/document.hpp"
#include "sim/scenario/ignored_rules.hpp"
#include "sim/scenario/program_files.hpp"
#include "sim/world/declared_checks.hpp"
#include "sim/world/evidence.hpp"
#include "sim/world/rule_descriptions.hpp"
#include "sim/world/run_remarks.hpp"
#include "sim/world/trace/json_text.hpp"
#include "sim/world/trace/story.hpp"

namespace lockstep::sim {
namespace {

struct RunFlags : PlacementFlags {
  ScenarioFlags scenario;
  std::string out = "results/runs";
  std::optional<std::string> lockstepd, step_digests;
  RealRunner on_generic_nodes = nullptr, on_lockstepd = nullptr;  // null: not in this program
  bool trace = false, json = false, quiet = false, twice = false, no_write = false;
  std::uint64_t trace_steps = default_trace_steps;
  std::optional<std::uint64_t> shiviz_events, break_at;
  std::vector<std::string> more;  // the arguments after the first
  std::optional<std::string> junit;
  bool verbose = false;
  unsigned jobs = 1;
  bool in_suite = false;  // this is one of several runs
  std::optional<std::uint64_t> sample_rows;
  bool with_timeline = false;      // in the JSON summary
  std::vector<std::string> given;  // the names of the flags on the command line
};

constexpr std::size_t most_shiviz_bytes = 64u << 20;
constexpr const char* unchecked_sweep_note = "expect.sweep is checked only by lockstep sweep";

// On Ctrl-C, the results folder keeps its suffix .partial. Child processes end with this one.
char interrupted_note[4096];
extern "C" void on_interrupt(int) {
  [[maybe_unused]] const auto written =
      write(STDERR_FILENO, interrupted_note, std::strlen(interrupted_note));
  _exit(exit_interrupted);
}
void announce_on_interrupt(const std::string& note) {
  const std::size_t length = std::min(note.size(), sizeof interrupted_note - 1);
  std::memcpy(interrupted_note, note.data(), length);
  interrupted_note[length] = '\0';
  signal(SIGINT, on_interrupt);
  signal(SIGTERM, on_interrupt);
}

bool is_folder(const std::string& path) {
  std::error_code unreadable;  // loading the scenario reports that
  return std::filesystem::is_directory(path, unreadable);
}

bool names_scenarios(const std::string& path) {
  return has_extension(path, ".json") || is_folder(path);
}

void check_arguments(RunFlags& flags) {
  if (flags.on == "hosts") {
    if (flags.more.empty())
      throw BadUsage("--on hosts needs a list of hosts; write run FILE --on hosts HOSTS");
    flags.hosts = flags.more.back();
    flags.more.pop_back();
    // `run --on hosts HOSTS FILE` names the files in the other order.
    if (names_scenarios(*flags.hosts) && !names_scenarios(flags.scenario.file))
      std::swap(*flags.hosts, flags.scenario.file);
  }
  for (const std::string& path : flags.more) {
    if (names_scenarios(path)) continue;
    throw BadUsage("unexpected extra argument '" + path +
                   "'; name a .json file or a folder, or add --on hosts for a list of hosts");
  }
}

void check_placement(const RunFlags& flags) {
  flags.refuse_contradictions();
  if (flags.on == "simulator") return;
  const std::pair<bool, const char*> simulator_only[] = {
      {flags.trace, "--trace"},
      {flags.twice, "--twice"},
      {flags.no_write, "--no-write"},
      {flags.break_at.has_value(), "--break-at"}};
  for (const auto& [given, name] : simulator_only) {
    if (!given) continue;
    throw BadUsage(
        fmt::format("{} applies only to the simulator; leave it out with --on {}", name, flags.on));
  }
}

Remarks unused_flags_of(const RunFlags& flags) {
  Remarks notes;
  if (!flags.in_suite) note_unused_flags(flags.given, {"--jobs"}, "on a single file", notes);
  if (flags.no_write)
    note_unused_flags(flags.given, {"--out", "--shiviz-events"}, "with --no-write", notes);
  if (flags.on != "simulator") note_unused_flags(flags.given, {"--fabric"}, "on real nodes", notes);
  return notes;
}

// Replaces this program with lockstep-processes. Returns only if that fails.
int hand_over_to_harness(const RunFlags& flags) {
  const std::string server = sibling("lockstepd");
  if (access(server.c_str(), X_OK) != 0)
    throw real::RunFailed(
        "this run needs " + server +
        "; use --node generic, or the installed lockstep with the package lockstep-node");
  std::vector<std::string> words{"lockstep-processes", "run", flags.scenario.file, "--out",
                                 flags.out};
  words.insert(words.end(),
               {"--lockstepd", server, "--trace-steps", std::to_string(flags.trace_steps)});
  if (flags.scenario.seed)
    words.insert(words.end(), {"--seed", std::to_string(*flags.scenario.seed)});
  for (const auto& setting : flags.scenario.settings) words.insert(words.end(), {"--set", setting});
  if (flags.shiviz_events)
    words.insert(words.end(), {"--shiviz-events", std::to_string(*flags.shiviz_events)});
  if (flags.sample_rows)
    words.insert(words.end(), {"--sample-rows", std::to_string(*flags.sample_rows)});
  if (flags.json) words.emplace_back("--json");
  if (flags.quiet) words.emplace_back("--quiet");
  return become_sibling(words);
}

// Looking for a program may build it, so this comes before the results folder and the clock.
std::string find_node_program(const RunFlags& flags) {
  if (flags.on_lockstepd != nullptr)
    return flags.lockstepd ? *flags.lockstepd : sibling("lockstepd");
  if (flags.on_generic_nodes == nullptr)
    throw BadUsage("this program cannot start generic nodes; use ./lockstep run FILE");
  return sibling("lockstep-serve");
}

// Also notes in the record where and how the scenario ran.
Outcome run_on_real_nodes(const RunFlags& flags, const std::string& program,
                          const RunFolder& folder, const Listener& listener, RunRecord& record) {
  const bool on_lockstepd = flags.on_lockstepd != nullptr;
  const RealRunner backend = on_lockstepd ? flags.on_lockstepd : flags.on_generic_nodes;
  real::Placement placement{folder.partial(), flags.hosts, flags.ssh.value_or("ssh"), program};
  placement.remote_clients = flags.clients == "hosts";
  real::Result result = backend(*record.scenario, placement, listener);
  record.fabric = "processes";
  ScenarioFlags without_fabric = flags.scenario;
  without_fabric.fabric.clear();
  record.command = without_fabric.repeating("run") + flags.repeating();
  record.more["node"] = on_lockstepd ? "lockstepd" : "generic";
  record.more["differences"] = result.differences;
  if (on_lockstepd) record.more["unknowable_witnesses"] = result.unobservable;
  if (flags.hosts) record.more["hosts"] = result.hosts;
  record.more["clients"] = result.client_hosts.empty() ? "controller" : "hosts";
  if (flags.hosts && !result.client_hosts.empty())
    record.more["client_hosts"] = result.client_hosts;
  for (const std::string& line : result.differences) {
    if (!flags.quiet && !flags.json) fmt::print("differs from the simulator: {}\n", line);
  }
  if (!on_lockstepd) note_idle_faults(*record.scenario, result.outcome);
  conclude_checks(*record.scenario, result.outcome);
  return std::move(result.outcome);
}

void print_timeline(const Scenario& scenario, const Recording& recording, const Outcome& outcome) {
  fmt::print("{}\n", emphasised(scenario.title));
  if (!scenario.why.empty()) fmt::print("{}\n", scenario.why);
  fmt::print("\n");
  for (const auto& line : tell_story(recording.lines(), outcome.history, scenario.protocol))
    fmt::print("{}\n", line);
  fmt::print("\n");
  const std::string chain = causal_chain(scenario, recording, outcome);
  if (!chain.empty()) fmt::print("{}\n", chain);
}

void print_verdict(const RunFlags& flags, const RunRecord& record, bool differs) {
  const Scenario& scenario = *record.scenario;
  const Outcome& outcome = *record.outcome;
  const bool simulated = flags.on == "simulator";
  for (const auto& reason : outcome.reasons) {
    if (!is_repeated_by_warning(reason, outcome.checks, outcome.reasons))
      fmt::print("{}\n", reason);
  }
  if (!scenario.sweep.claims.empty()) fmt::print("{}\n", unchecked_sweep_note);
  if (!scenario.expect.violates.empty() && outcome.verdict == RunVerdict::pass) {
    fmt::print("violated as expected: {}\n", scenario.expect.violates);
  }
  fmt::print("verdict: {}  digest: {}  seed: {}  fabric: {}  steps: {}{}{}\n",
             coloured_verdict(outcome.verdict), simulated ? digest_text(outcome.digest) : "none",
             scenario.seed, record.fabric, outcome.steps,
             flags.twice ? (differs ? "  twice: DIFFERENT" : "  twice: same") : "",
             ignored_suffix(ignored_rules(scenario)));
}

void print_json_summary(const RunFlags& flags, const RunRecord& record, const std::string& path,
                        const Recording* recording) {
  auto summary = summary_json(record);
  summary["path"] = path;
  if (recording != nullptr && flags.with_timeline) {
    const ShortExplanation told = short_explanation(*record.scenario, *recording, *record.outcome);
    summary.update({{"timeline", told.timeline}, {"chain", told.chain}});
  } else if (recording != nullptr && !record.outcome->violations.empty()) {
    summary["chain"] = causal_chain(*record.scenario, *recording, *record.outcome);
  }
  if (flags.in_suite && !record.scenario->sweep.claims.empty())
    summary["reasons"].push_back(unchecked_sweep_note);
  fmt::print("{}\n", json_text(summary));
}

void open_folder(const RunFlags& flags, const Scenario& scenario,
                 std::optional<RunFolder>& folder) {
  const HoldsInterrupts held;  // no folder without a note that names it
  folder.emplace(flags.out, scenario);
  announce_on_interrupt(
      fmt::format("\nlockstep: interrupted; the results in {} are incomplete and may be deleted\n",
                  folder->partial().string()));
}

// Of servers whose run is refused or interrupted. The folder keeps its suffix .partial.
void keep_logs(const RunFlags& flags, const Scenario& scenario, const Recording& recording,
               ServerWatch& servers) {
  const bool keeps_files = !ServerWatch::release_interrupts() && servers.has_files();
  if (recording.lines().empty()) return;
  RunFolder folder(flags.out, scenario);
  const std::filesystem::path& path = folder.partial();
  if (write_program_logs(folder, recording.lines())) {
    fmt::print(stderr, "logs: {}\n", (path / "node-logs").string());
  } else if (!keeps_files) {
    return folder.abandon();
  }
  if (keeps_files) fmt::print(stderr, "{}", node_files_text(path, servers.keep_files(path)));
}

// Returns its final path. `kept_files` gets the lines about the files of servers, if any are kept.
std::string complete_folder(RunFolder& folder, const Outcome& outcome, ServerWatch& servers,
                            std::string& kept_files) {
  // A shrunk finding passes, because it expects its violation.
  if (!servers.has_files() || (outcome.verdict == RunVerdict::pass && outcome.violations.empty()))
    return folder.complete();
  const std::vector<std::string> left_out = servers.keep_files(folder.partial());
  std::string path = folder.complete();
  const Instant at = outcome.violations.empty() ? outcome.ended : outcome.violations.front().at;
  kept_files = fmt::format("{}cores and all files: {} replay {} --until {}\n",
                           node_files_text(path, left_out), own_command(), command_argument(path),
                           command_argument(to_text(at.since_start())));
  return path;
}

void print_story(const RunFlags& flags, const RunRecord& record, const std::string& path,
                 const std::string& kept_files) {
  print_timeline(*record.scenario, *record.recording, *record.outcome);
  if (flags.verbose) {
    std::vector<std::string> violated;
    for (const Violation& one : record.outcome->violations) violated.push_back(one.rule);
    fmt::print("{}", rule_sentences(record.outcome->checks, {record.scenario->format}, violated));
  }
  fmt::print("judged: {}\n", evidence_of(*record.outcome).text());
  fmt::print("{}", record.outcome->checks.judged_line());
  if (record.outcome->checks.entries().empty())
    fmt::print("checked: nothing; the protocol and the scenario declare no check that applies\n");
  fmt::print("{}", bottleneck_line(*record.scenario, *record.outcome));
  if (!path.empty()) fmt::print("report: {}/report.html\n", path);
  fmt::print("{}", kept_files);
  if (!record.recording->complete()) {
    fmt::print("the trace keeps the first {} of {} steps in full; --trace-steps keeps more\n",
               flags.trace_steps, record.recording->steps_total());
  }
}

int run(const RunFlags& flags) {
  const Scenario scenario = flags.scenario.load();
  const bool simulated = flags.on == "simulator";
  if (flags.uses_lockstepd(scenario) && flags.on_lockstepd == nullptr)
    return hand_over_to_harness(flags);
  const std::string program = simulated ? "" : find_node_program(flags);
  const FabricKind kind = flags.scenario.kind();
  const auto debugger = simulated ? debugger_for(scenario, flags.break_at) : nullptr;
  std::optional<RunFolder> folder;
  // A run of servers gets its folder at the end, so that a killed one leaves nothing behind.
  const bool writes_late = !flags.no_write && simulated && runs_programs(*scenario.format);
  if (writes_late) {
    require_writable(std::filesystem::path(flags.out) / name_of_results(scenario));
    announce_on_interrupt("\nlockstep: interrupted\n");
    if (!flags.in_suite && !flags.with_timeline) ServerWatch::catch_interrupts(on_interrupt);
  } else if (!flags.no_write) {
    open_folder(flags, scenario, folder);
  }
  Recording recording(flags.trace_steps);
  RunOptions options;
  if (flags.trace || flags.in_suite || !flags.no_write || (!flags.quiet && !flags.json)) {
    options.listener = [&](TraceLine&& line) {
      // With --json, stdout holds only the summary.
      if (flags.trace) fmt::print(flags.json ? stderr : stdout, "{}\n", transcript_line(line));
      recording(std::move(line));
    };
  }
  ServerWatch servers(!flags.quiet && !flags.json);
  if (simulated && runs_programs(*scenario.format)) options.observers.push_back(&servers);
  FirstRun first;
  std::optional<SecondRun> second;
  if (flags.twice) first.observe(options);
  if (flags.step_digests) second.emplace(*flags.step_digests).observe(options);
  if (debugger) count_steps(*debugger, options);
  const auto start = std::chrono::steady_clock::now();
  Outcome outcome;
  RunRecord record{&scenario, &outcome, &recording, std::string(name_of(kind)), {}, 0, {}};
  record.command = flags.scenario.repeating("run");
  std::optional<judging::HistoryKeeper> judged;
  if (!flags.no_write) judged.emplace();
  try {
    outcome = simulated ? execute(scenario, kind, options)
                        : run_on_real_nodes(flags, program, *folder, options.listener, record);
    if (ServerWatch::release_interrupts()) throw Interrupted();
  } catch (...) {
    // The errors of lockstepd processes refer to their logs.
    const bool has_logs =
        flags.on_lockstepd != nullptr && std::filesystem::exists(folder->partial() / "nodes");
    if (folder && !has_logs) folder->abandon();
    if (writes_late) keep_logs(flags, scenario, recording, servers);
    throw;
  }
  if (writes_late) open_folder(flags, scenario, folder);
  const std::chrono::duration<double> wall = std::chrono::steady_clock::now() - start;
  record.wall_seconds = wall.count();
  append_remarks(unused_flags_of(flags), outcome);
  if (flags.shiviz_events) record.shiviz = {*flags.shiviz_events, most_shiviz_bytes};
  if (second) record.twice = second->difference();
  const bool differs = flags.twice && !first.repeat(flags.scenario, record, outcome);
  std::string path, kept_files;
  if (folder) {
    write_judged_file(*folder, outcome, judged->kept());
    write_run(*folder, record);
    if (flags.sample_rows)
      folder->write(samples_name,
                    samples_header + sample_rows(scenario, outcome, 0, *flags.sample_rows));
    path = complete_folder(*folder, outcome, servers, kept_files);
  }
  const int code = differs ? exit_not_deterministic : exit_code(outcome.verdict);
  if (flags.json) {
    print_json_summary(flags, record, path, options.listener ? &recording : nullptr);
    return code;
  }
  if (!flags.quiet) print_story(flags, record, path, kept_files);
  print_verdict(flags, record, differs);
  return code;
}

int run_several(const RunFlags& flags) {
  if (flags.trace || flags.break_at || flags.verbose) {
    const char* const other = flags.verbose ? "--verbose" : "--break-at";
    throw BadUsage(fmt::format("{} applies only to a single scenario file, without --junit",
                               flags.trace ? "--trace" : other));
  }
  Suite suite{flags.more, flags.out, flags.junit, flags.jobs, flags.json, flags.quiet, {}};
  suite.paths.insert(suite.paths.begin(), flags.scenario.file);
  suite.run = [&](const std::string& file) {
    RunFlags one = flags;
    one.scenario.file = file;
    one.json = one.in_suite = true;
    return run(one);
  };
  return run_suite(suite);
}

constexpr const char* run_description =
    "Run a scenario once, print its timeline and verdict, and write a report. For several files "
    "or a folder, print one summary. Exit 0 for pass, 1 for violated, 2 for undecided.";

RunFlags& add_common_flags(Word& word, const std::string& default_fabric) {
  auto& flags = word.keep<RunFlags>();
  word.given = &flags.given;
  flags.scenario.add_to(word, default_fabric, "scenario file, or folder of scenario files");
  word.flag("--out FOLDER", flags.out, "write results to FOLDER/<scenario>/<stamp>/");
  word.flag("--trace-steps N", flags.trace_steps,
            "number of steps to record in full for trace.ndjson and the report");
  word.flag("--shiviz-events N", flags.shiviz_events,
            "maximum number of events in trace.shiviz; the most significant are kept (default: "
            "1000, which ShiViz opens quickly)");
  flags.scenario.add_strict_flag(word);
  // For a sweep on real nodes, which limits the size of its samples.csv.
  word.flag("--sample-rows N", flags.sample_rows, "").hidden = true;
  word.flag("--json", flags.json, "print only one JSON object on stdout");
  word.flag("--quiet", flags.quiet, "print only the verdict");
  word.flag("--verbose", flags.verbose, "also print what each rule requires");
  word.runs([&] {
    check_arguments(flags);
    check_placement(flags);
    const bool several = !flags.more.empty() || flags.junit || is_folder(flags.scenario.file);
    return several ? run_several(flags) : run(flags);
  });
  return flags;
}

}  // namespace

Word run_word() { return run_word(nullptr); }

Word run_word(RealRunner on_generic_nodes) {
  Word word("run", run_description);
  RunFlags& flags = add_common_flags(word, "simgrid");
  flags.on_generic_nodes = on_generic_nodes;
  word.argument("[MORE]", flags.more,
                "further files and folders; with --on hosts, the last is a file with one ssh "
                "destination per line");
  flags.add_to(word);
  word.flag("--trace", flags.trace, "print every step as it happens (to stderr with --json)");
  word.flag("--twice", flags.twice,
            "check determinism by running again in another process; exit 3 if the digests differ");
  word.flag("--no-write", flags.no_write, "do not write a results folder");
  word.flag("--junit FILE", flags.junit, "print a summary, and also write a JUnit XML report");
  word.flag("--jobs N", within(flags.jobs, 1, 1024), "number of scenarios to run at the same time");
  add_break_flag(word, flags.break_at);
  // For the second process of --twice.
  word.flag("--step-digests FILE", flags.step_digests, "").hidden = true;
  // For the explanation of a shrunk finding.
  word.flag("--with-timeline", flags.with_timeline, "").hidden = true;
  list_first(word, {"--seed", "--set", "--out", "--strict", "--quiet", "--json", "--junit",
                    "--jobs", "--trace", "--twice", "--no-write", "--fabric", "--on"});
  return word;
}

Word lockstepd_run_word(RealRunner on_lockstepd) {
  Word word("run", run_description);
  RunFlags& flags = add_common_flags(word, "");
  flags.on = "processes";
  flags.node = "lockstepd";
  flags.on_lockstepd = on_lockstepd;
  word.flag("--lockstepd FILE", flags.lockstepd, "path of the lockstepd program");
  return word;
}

}  // namespace lockstep::sim
