// replay: a run again, held against the digest that was recorded; and where two runs part.
#include <fmt/core.h>

#include <algorithm>
#include <charconv>
#include <cmath>
#include <filesystem>
#include <fstream>

#include "sim/base/process/programs.hpp"
#include "sim/program/bundle/contents.hpp"
#include "sim/program/bundle/repeat.hpp"
#include "sim/program/common/exit_codes.hpp"
#include "sim/program/replay/first_difference.hpp"
#include "sim/program/replay/replay_journals.hpp"
#include "sim/program/replay/server_snapshot.hpp"
#include "sim/program/replay/state_at.hpp"
#include "sim/program/results/recording.hpp"
#include "sim/program/results/tables/kept_scenario.hpp"
#include "sim/program/results/utilisation_files.hpp"
#include "sim/program/run/debugging.hpp"
#include "sim/program/sweep/replay_runs.hpp"
#include "sim/program/words.hpp"
#include "sim/report/diagnosis/program_moments.hpp"
#include "sim/world/trace/json_text.hpp"

namespace lockstep::sim {
namespace fs = std::filesystem;
namespace {

constexpr const char* use_of_out =
    "--out applies only to a bundle (.tar.zst), and names the folder to unpack it into, or to "
    "--until with unmodified servers";

struct ReplayFlags {
  std::vector<std::string> runs;
  std::string until, fabric = "loop";
  std::optional<std::uint64_t> run;  // of a sweep
  std::optional<std::string> out;    // of a bundle, journals or servers
  JournalFlags journal;
  unsigned jobs = 2;
  bool diff = false, json = false;
};

// What was run, and what it came to.
struct Recorded {
  Scenario scenario;
  FabricKind fabric = FabricKind::loop;
  std::string digest, commit;
  Json summary = {};  // of the run, if there is one
};

Recorded recorded_in(const fs::path& folder) {
  const auto manifest = manifest_of_run(folder);
  Recorded recorded;
  recorded.fabric = fabric_of(folder.string(), manifest.value("fabric", ""));
  recorded.digest = manifest.value("digest", "");
  recorded.commit = manifest.value("commit", "");
  const std::string seed = std::to_string(manifest.value("seed", std::uint64_t{1}));
  recorded.scenario = kept_scenario(folder, manifest, {{"seed", seed}});
  std::ifstream summary(folder / "summary.json");
  recorded.summary = Json::parse(summary, nullptr, false);
  return recorded;
}

Recorded recorded_in_sweep(const KeptRuns& kept, std::uint64_t number) {
  const auto digest = kept.digests.find(number);
  if (digest == kept.digests.end())
    throw BadUsage(fmt::format("--run: the sweep has runs 0 to {}, not {}",
                               kept.digests.rbegin()->first, number));
  return {scenario_of_run(kept.work, number), kept.work.fabric, digest->second, kept.commit};
}

// A file has no digest yet: another process computes it.
Recorded recorded_elsewhere(const std::string& file, const std::string& fabric) {
  Recorded recorded;
  recorded.fabric = fabric_of(file, fabric);
  recorded.scenario = load_scenario(file);
  const Json& answer = recorded.summary = Json::parse(
      output_of_self({"run", file, "--fabric", fabric, "--json", "--no-write"}), nullptr, false);
  recorded.digest = answer.is_object() ? answer.value("digest", "none") : "none";
  return recorded;
}

// What the summary of a run says otherwise than this outcome; nothing where there is no summary.
std::set<std::string> other_figures(const fs::path& folder, const Outcome& outcome) {
  std::ifstream file(folder / "summary.json");
  Json summary = Json::parse(file, nullptr, false);
  std::set<std::string> names;
  if (!summary.is_object()) return names;
  if (summary["verdict"] != Json(name_of(outcome.verdict))) names.insert("verdict");
  const Json& figures = summary["figures"];
  for (const auto& [name, value] : outcome.figures) {
    if (figures.contains(name) && figures[name] != (std::isfinite(value) ? Json(value) : Json()))
      names.insert(name);
  }
  return names;
}

// In what a replay of servers differs, or an empty text. Their digest does not cover their crashes.
std::string difference_from(const Recorded& recorded, const Outcome& outcome) {
  if (digest_text(outcome.digest) != recorded.digest) return "digest";
  if (!recorded.summary.is_object()) return {};
  if (recorded.summary.value("verdict", "") != name_of(outcome.verdict)) return "verdict";
  const bool ends_alike =
      recorded.summary.value("ended_ns", outcome.ended.ns()) == outcome.ended.ns();
  return ends_alike ? "" : "length";
}

// "5 s" or "1234".
Standstill::Until read_until(const std::string& text) {
  Standstill::Until until;
  std::uint64_t step = 0;
  const char* const end = text.data() + text.size();
  const auto number = std::from_chars(text.data(), end, step);
  if (number.ec == std::errc() && number.ptr == end) {
    until.step = step;
  } else if (const auto time = parse_duration(text)) {
    until.time = Instant() + *time;
  } else {
    throw BadUsage("--until: expected a time such as \"5 s\" or a step number, not '" + text + "'");
  }
  return until;
}

void print_moments(const Recording& recording, const Outcome& outcome) {
  if (outcome.violations.empty()) return;
  const Violation& first = outcome.violations.front();
  fmt::print("{}", diagnosis::moments_text(first, recording.lines(), outcome.history));
}

int replay_run(const ReplayFlags& flags, const Recorded& recorded,
               std::optional<Standstill>& standstill) {
  RunOptions options;
  const bool has_servers = recorded.scenario.protocol == "programs";
  if (flags.out && !has_servers) throw BadUsage(use_of_out);
  std::optional<ServerSnapshot> snapshot;
  if (standstill && has_servers && !flags.journal.no_write) {
    options.observers.push_back(&snapshot.emplace(
        read_until(flags.until), flags.out.value_or("results/replays"), recorded.scenario));
  }
  Recording recording(0);  // only the faults and the events of whole programs
  if (standstill)
    options.listener = [&](TraceLine&& line) { (*standstill)(line); };
  else if (has_servers && !flags.json)
    options.listener = [&](TraceLine&& line) { recording(std::move(line)); };
  const auto debugger = debugger_for(recorded.scenario, flags.journal.break_at);
  if (debugger) count_steps(*debugger, options);
  const Outcome outcome = execute(recorded.scenario, recorded.fabric, options);
  const std::string digest = digest_text(outcome.digest);
  const bool same = digest == recorded.digest;
  const auto others = same ? other_figures(flags.runs.front(), outcome) : std::set<std::string>();
  if (snapshot) snapshot->complete(difference_from(recorded, outcome));
  if (flags.json) {
    nlohmann::ordered_json told{{"same", same},
                                {"digest", digest},
                                {"recorded", recorded.digest},
                                {"verdict", name_of(outcome.verdict)},
                                {"steps", outcome.steps},
                                {"until", nullptr},
                                {"other_figures", others},
                                {"bottleneck", bottleneck_json(outcome)}};
    if (standstill) told["until"] = standstill->json();
    if (snapshot) told["servers"] = snapshot->json();
    fmt::print("{}\n", json_text(told));
    return same ? exit_pass : exit_not_deterministic;
  }
  if (standstill) fmt::print("{}", standstill->text());
  if (standstill && !standstill->reached()) fmt::print("the run ends there\n");
  print_moments(recording, outcome);
  for (const std::string& reason : outcome.reasons) fmt::print("{}\n", reason);
  if (snapshot) fmt::print("{}", snapshot->text());
  tell_other_figures(others);
  fmt::print("digest: {}  recorded: {}  {}  verdict: {}  steps: {}\n", digest, recorded.digest,
             same ? "same" : "DIFFERENT", name_of(outcome.verdict), outcome.steps);
  if (!same && !recorded.commit.empty())
    fmt::print("recorded by build {}; replay --diff shows where two runs diverge\n",
               recorded.commit);
  return same ? exit_pass : exit_not_deterministic;
}

int replay(const ReplayFlags& flags) {
  const JournalFlags& journal = flags.journal;
  if (const auto directories = journals_named(flags.runs);
      !directories.empty() && !is_bundle(flags.runs.front())) {
    if (flags.run) throw BadUsage("--run applies only to a sweep folder");
    const auto until = flags.until.empty() ? Standstill::Until() : read_until(flags.until);
    return replay_journals_command(directories, journal, until, flags.out.value_or("results"),
                                   flags.json);
  }
  if (flags.runs.size() != 1)
    throw BadUsage(
        "expected one RUN or FILE, or directories that hold journals; to compare two runs, add "
        "--diff");
  if (journal.scenario || journal.trace_steps || journal.allow_torn ||
      (journal.no_write && flags.until.empty()))
    throw BadUsage(flags.runs.front() +
                   " holds no journal; --allow-torn, --no-write, --scenario and --trace-steps "
                   "apply only to a directory that was given to --journal");
  std::optional<Standstill> standstill;
  if (!flags.until.empty()) standstill.emplace(read_until(flags.until));
  const std::string& place = flags.runs.front();
  const bool unpacks = is_bundle(place) && !fs::is_directory(place);
  if (flags.out && (flags.out->empty() || (!unpacks && !standstill))) throw BadUsage(use_of_out);
  if (journal.break_at && (is_bundle(place) || (holds_sweep(place) && !flags.run)))
    throw BadUsage("--break-at applies to a single run; name its folder, or select it with --run");
  if (is_bundle(place)) {
    if (standstill || flags.run)
      throw BadUsage(
          "--until and --run apply to a single result; name its folder in the unpacked bundle");
    return repeat_bundle(place, flags.out, flags.jobs, flags.json);
  }
  std::optional<KeptRuns> sweep;
  if (fs::is_directory(place) && holds_sweep(place)) sweep = kept_runs(place);
  if (flags.run && !sweep) throw BadUsage("--run applies only to a sweep folder");
  if (sweep && !flags.run) {
    if (standstill)
      throw BadUsage(
          "--until applies to a single run; select one with --run, using its number in runs.csv");
    return replay_sweep(*sweep, flags.jobs, flags.json);
  }
  const Recorded recorded = sweep                     ? recorded_in_sweep(*sweep, *flags.run)
                            : fs::is_directory(place) ? recorded_in(place)
                                                      : recorded_elsewhere(place, flags.fabric);
  return replay_run(flags, recorded, standstill);
}

std::ifstream trace_of(const std::string& run) {
  std::ifstream file(fs::path(run) / "trace.ndjson");
  if (!file) {
    throw ScenarioError(run, {}, "trace.ndjson",
                        "cannot be read; name a folder that lockstep run wrote");
  }
  return file;
}

std::string told_line(const std::optional<nlohmann::ordered_json>& line) {
  if (!line) return "ends";
  const double ms = line->value("t", 0.0) / 1e6;
  std::string text = fmt::format("{:.6f} ms {} {}", ms, line->value("type", ""),
                                 line->value("node", line->value("kind", "")));
  text += " " + line->value("text", "");
  return text;
}

// What explains it before any step does.
void warn_of_unlike(const ReplayFlags& flags) {
  const auto first = manifest_of_run(flags.runs[0]), second = manifest_of_run(flags.runs[1]);
  for (const char* key : {"effective_scenario", "seed", "fabric", "commit"}) {
    if (first.value(key, nlohmann::ordered_json()) != second.value(key, nlohmann::ordered_json()))
      fmt::print("not the same in both: {}\n", key);
  }
  const auto warn_of_short = [](const std::string& run, const nlohmann::ordered_json& manifest) {
    if (!manifest.value("trace_complete", true))
      fmt::print("{} recorded only its first steps; run it with a higher --trace-steps\n", run);
  };
  warn_of_short(flags.runs[0], first);
  warn_of_short(flags.runs[1], second);
}

int diff(const ReplayFlags& flags) {
  if (flags.runs.size() != 2 || !flags.until.empty() || flags.out)
    throw BadUsage("--diff takes two run folders, and cannot be combined with --until or --out");
  if (flags.journal.break_at) throw BadUsage("--diff runs nothing; omit --break-at");
  std::ifstream first = trace_of(flags.runs[0]), second = trace_of(flags.runs[1]);
  const auto parting = parting_of(first, second);
  if (flags.json) {
    nlohmann::ordered_json told{{"same", !parting}};
    if (parting) {
      told["step"] = parting->step;
      told["line"] = parting->line;
      told["keys"] = parting->keys;
      told["first"] = parting->first ? *parting->first : nlohmann::ordered_json(nullptr);
      told["second"] = parting->second ? *parting->second : nlohmann::ordered_json(nullptr);
    }
    fmt::print("{}\n", json_text(told));
    return parting ? exit_violated : exit_pass;
  }
  warn_of_unlike(flags);
  if (!parting) {
    fmt::print("the traces are the same\n");
    return exit_pass;
  }
  fmt::print("the runs diverge at step {} (line {} of trace.ndjson)\n", parting->step,
             parting->line);
  fmt::print("  {}: {}\n  {}: {}\n", flags.runs[0], told_line(parting->first), flags.runs[1],
             told_line(parting->second));
  for (const std::string& key : parting->keys) {
    const auto value = [&](const auto& line) {
      return line->contains(key) ? json_text((*line)[key]) : "nothing";
    };
    fmt::print("  {}: {} | {}\n", key, value(parting->first), value(parting->second));
  }
  return exit_violated;
}

}  // namespace

Word replay_word() {
  Word word("replay",
            "Rerun a recorded run, sweep or bundle and check that the result is identical. Exit 0 "
            "if the digest matches, 3 if it differs. With --diff RUN RUN, print the first step at "
            "which two runs diverge, and exit 1 if there is one. With the journal directories of "
            "real nodes, repeat their steps, check the invariants and draw the nodes together.");
  auto& flags = word.keep<ReplayFlags>();
  word.argument("RUN", flags.runs,
                "run folder, sweep folder, scenario file, bundle or journal directories");
  word.flag("--until WHEN", flags.until,
            "stop at a time (such as \"5 s\") or step number, and print every node's state and the "
            "messages in flight; for unmodified servers, also write their files and cores");
  add_break_flag(word, flags.journal.break_at);
  word.flag("--fabric", one_of(flags.fabric, {"simgrid", "loop"}),
            "network backend to use for a scenario file");
  word.flag("--run N", flags.run, "for a sweep: replay only run number N of runs.csv");
  word.flag("--jobs N", within(flags.jobs, 1, 1024), "for a sweep: number of worker processes");
  word.flag("--out FOLDER", flags.out,
            "for a bundle: folder to unpack into (default: results/bundles/<name>); for journals: "
            "folder for the report (default: results); for servers with --until: folder for files "
            "and cores (default: results/replays)");
  word.flag("--trace-steps N", flags.journal.trace_steps,
            "for journals: number of steps to draw before --until, the first problem or the end "
            "(default: 20000)");
  word.flag("--scenario FILE", flags.journal.scenario,
            "for journals: where the scenario is now, if the files that it names have moved");
  word.flag("--allow-torn", flags.journal.allow_torn,
            "for journals: replay the intact part of a torn or damaged file");
  word.flag("--no-write", flags.journal.no_write,
            "for journals: do not write a report; with --until: write no files and cores");
  word.flag("--diff", flags.diff, "compare the traces of two run folders");
  word.flag("--json", flags.json, "print only one JSON object");
  word.runs([&] { return flags.diff ? diff(flags) : replay(flags); });
  return word;
}

}  // namespace lockstep::sim
