// explore: tries every order of steps within the bounds of a scenario.
#include <fmt/core.h>

#include "sim/program/common/exit_codes.hpp"
#include "sim/program/common/unused_flags.hpp"
#include "sim/program/explore/assumptions.hpp"
#include "sim/program/explore/limits.hpp"
#include "sim/program/explore/summary.hpp"
#include "sim/program/results/results.hpp"
#include "sim/program/run/scenario_flags.hpp"
#include "sim/program/words.hpp"
#include "sim/scenario/formats.hpp"
#include "sim/search/explore/start.hpp"
#include "sim/world/trace/json_text.hpp"
#include "sim/world/unused_keys.hpp"

namespace lockstep::sim {
namespace {

struct ExploreFlags {
  ScenarioFlags scenario;
  explore::Options options;
  std::optional<unsigned> jobs;
  std::optional<std::uint64_t> memory;
  std::uint64_t seconds = 600;
  std::string out = "results/runs";
  bool json = false;
};

int search_exit_code(const explore::Report& report) {
  if (!report.violations.empty()) return exit_violated;
  if (!report.stopped.empty()) return NotesInterrupts::came() ? exit_interrupted : exit_undecided;
  if (!report.undecided.empty()) return exit_undecided;
  return report.unreached.empty() ? exit_pass : exit_violated;
}

// The defaults of the key `explore` depend on the rest of the scenario.
Scenario load_for_search(ScenarioFlags flags) {
  Scenario scenario = flags.load();
  explore::require_copyable_nodes(scenario);
  if (scenario.exploration) return scenario;
  flags.settings.emplace_back("explore={}");
  return flags.load();
}

int explore_file(const ExploreFlags& flags) {
  const Scenario scenario = load_for_search(flags.scenario);
  Remarks remarks = check_search_assumptions(scenario);
  warn_of_unused_keys(scenario, remarks);
  if (flags.options.depth_first && flags.jobs.value_or(1) > 1)
    note_unused_flags({"--jobs"}, {"--jobs"}, "with --depth-first", remarks);
  // A search may take hours, so these come first.
  for (const std::string& line : remarks.lines()) fmt::print(stderr, "{}\n", line);
  require_writable(flags.out);
  SearchLimits limits(flags.seconds, flags.memory.value_or(default_search_mib()));
  explore::Options options = flags.options;
  // A program runs all checks in one child process, for which further threads would only wait.
  options.threads = flags.jobs.value_or(scenario.format->program.empty() ? usable_cores() : 1);
  options.poll = [&](const explore::Counts& counts) { return limits.poll(counts); };
  try {
    const explore::Report report = explore::explore(scenario, options);
    limits.clear_progress();
    Json summary = summarise_search(scenario, report, flags.out);
    summary["seconds"] = limits.elapsed();
    summary["remarks"] = remarks.json();
    flags.json ? fmt::print("{}\n", json_text(summary)) : print_search(summary);
    return search_exit_code(report);
  } catch (const explore::NotDeterministic& error) {
    limits.clear_progress();
    fmt::print(stderr, "{}: {}\n", scenario.file, error.what());
    return exit_not_deterministic;
  }
}

}  // namespace

Word explore_word() {
  Word word("explore",
            "Try every order of messages, timers and faults within the bounds of a scenario. Exit "
            "1 after a violation or a missed goal, and 2 if a limit stops the search.");
  auto& flags = word.keep<ExploreFlags>();
  word.argument("FILE", flags.scenario.file, "scenario file; its key 'explore' has the bounds");
  word.flag("--seed N", flags.scenario.seed, "override the scenario's seed");
  word.flag("--set PATH=VALUE", flags.scenario.settings,
            "override a scenario value, as in --set explore.crashes=1; may be repeated");
  word.flag("--seconds N", within(flags.seconds, 1, 31'536'000), "stop after N seconds");
  word.flag("--memory MIB", within(flags.memory, 1, 1 << 30),
            "stop when this much memory is in use (default: half of the machine's)");
  word.flag("--jobs N", within(flags.jobs, 1, 1024), "number of threads (default: all cores)");
  word.flag("--all", flags.options.keep_going,
            "continue after a violation, and report one path for each violated invariant");
  word.flag("--depth-first", flags.options.depth_first,
            "search depth first, on one thread; paths are then not the shortest");
  word.flag("--recompute", flags.options.recompute,
            "run the state machine for every transition, and exit 3 if a repeated step differs");
  word.flag("--out FOLDER", flags.out, "folder for the scenario files of violations and goals");
  flags.scenario.add_strict_flag(word);
  word.flag("--json", flags.json, "print only one JSON object");
  word.runs([&] { return explore_file(flags); });
  return word;
}

}  // namespace lockstep::sim
