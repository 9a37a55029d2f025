// shrink: a scenario that goes wrong to a small one that goes wrong in the same way.
#include <fmt/core.h>

#include <algorithm>
#include <filesystem>
#include <map>

#include "sim/base/process/programs.hpp"
#include "sim/hosted/child/in_process.hpp"
#include "sim/hosted/isolation/shared_state_check.hpp"
#include "sim/program/common/exit_codes.hpp"
#include "sim/program/common/interrupts.hpp"
#include "sim/program/common/own_command.hpp"
#include "sim/program/common/progress_log.hpp"
#include "sim/program/common/whole_files.hpp"
#include "sim/program/common/worker_pool.hpp"
#include "sim/program/fuzz/campaign.hpp"
#include "sim/program/fuzz/candidate_run.hpp"
#include "sim/program/fuzz/programs.hpp"
#include "sim/program/results/results.hpp"
#include "sim/program/results/tables/kept_scenario.hpp"
#include "sim/program/words.hpp"
#include "sim/scenario/capacities.hpp"
#include "sim/scenario/fault_spec.hpp"
#include "sim/scenario/generated.hpp"
#include "sim/scenario/parse.hpp"
#include "sim/search/fuzz/anchor.hpp"
#include "sim/search/fuzz/declared_limits.hpp"
#include "sim/search/fuzz/pretty.hpp"
#include "sim/search/fuzz/shrink.hpp"
#include "sim/search/fuzz/shrink_edits.hpp"
#include "sim/search/fuzz/shrink_rounds.hpp"
#include "sim/world/subject.hpp"
#include "sim/world/trace/json_text.hpp"

namespace lockstep::sim {
namespace fs = std::filesystem;
namespace {

using Clock = std::chrono::steady_clock;

struct ShrinkFlags {
  std::string file, out, rule;
  unsigned jobs = 1;
  std::uint64_t seconds = 60, patience = 10;
  bool json = false;
  std::string explain_in;          // for `fuzz`: the folder for a report; the JSON then explains it
  std::vector<std::string> given;  // the names of the flags on the command line
};

Json load_of(const Json& scenario) {
  return scenario.value(script_place(scenario).parent_pointer(), Json::object());
}

// The list "faults" also holds the requests that a scenario gives directly to nodes.
bool is_request(const Json& entry) {
  for (const auto& member : entry.items()) {
    if (find_fault_spec(member.key()) != nullptr) return false;
  }
  return !entry.contains("fire");  // which forces a timer
}

std::string count_text(const Json& scenario) {
  const Json load = load_of(scenario);
  const bool script = load.contains("script");
  const std::uint64_t rounds = count_rounds(scenario);
  const auto counted = [](std::uint64_t count, const char* noun) {
    return fmt::format("{} {}{}", count, noun, count == 1 ? "" : "s");
  };
  const Json entries = scenario.value("faults", Json::array());
  // Unmodified servers take no requests, and have faults that other subjects lack.
  const auto requests = static_cast<std::uint64_t>(
      subject_of(scenario).shows_system_calls ? 0 : std::ranges::count_if(entries, is_request));
  return fmt::format("{}, {}{}, {}{}", counted(scenario.value("nodes", 3U), "node"),
                     rounds == 0 ? "" : counted(rounds, "round") + ", ",
                     counted(entries.size() - requests, "fault"),
                     requests == 0 ? "" : counted(requests, "request") + ", ",
                     load.empty() ? std::string("no clients")
                     : script     ? counted(load["script"].size(), "operation")
                                  : std::string("a generated workload"));
}

WorkerPool::Host interpreter_for(const ProtocolFormat& format) {
  const auto launch = child::find_launch(format.program);
  if (!launch) return {};
  return std::bind_front(child::work_within_interpreter, *launch);
}

// Runs candidates in processes of their own, several at a time, and knows which rule must break.
class Laboratory {
 public:
  Laboratory(const ShrinkFlags& flags, ProgressLog log, const ProtocolFormat& format)
      : shows_progress_(subject_of(format).run_cost == RunCost::high),
        patience_(flags.patience),
        time_limit_(std::max(patience_ * slow_run_factor, std::chrono::seconds(flags.seconds))),
        pool_(run_candidate, flags.jobs, worker_limits(patience_, subject_of(format)),
              interpreter_for(format)),
        jobs_(flags.jobs),
        until_(Clock::now() + std::chrono::seconds(flags.seconds)),
        log_(std::move(log)) {}
  ~Laboratory() { log_.end(state()); }

  [[nodiscard]] std::uint64_t runs() const { return runs_; }
  [[nodiscard]] bool interrupted() const { return NotesInterrupts::came(); }
  [[nodiscard]] bool expired() const { return interrupted() || Clock::now() >= until_; }
  void look_for(const Json& scenario, const RunEnd& end) {
    wanted_ = end.fingerprint;
    best_ = {scenario, end};
  }
  // The latest scenario that was accepted, and its failure.
  [[nodiscard]] const std::pair<Json, RunEnd>& best() const { return best_; }

  CandidateRun run(const Json& scenario) {
    const std::uint64_t number = begin_batch(1);
    smallest_ = count_text(scenario);
    pool_.set_time_limit(std::max(time_limit_, candidate_limit()));
    pool_.give(number, task_for(scenario));
    const auto start = Clock::now();
    while (!interrupted()) {
      const auto answer = take(number);
      if (!answer) continue;
      latest_ = {scenario, candidate_run_from(*answer), Clock::now() - start};
      return latest_.seen;
    }
    throw Interrupted();
  }

  std::optional<std::size_t> first_same(const std::vector<Json>& candidates) {
    const std::uint64_t first = begin_batch(candidates.size());
    pool_.set_time_limit(candidate_limit());
    std::vector<Clock::time_point> given;
    std::map<std::size_t, Run> answered;
    for (std::size_t next = 0; next < candidates.size() && !expired();) {
      for (; given.size() < candidates.size() && pool_.open() < jobs_;
           given.push_back(Clock::now()))
        pool_.give(first + given.size(), task_for(candidates[given.size()]));
      const auto answer = take(first);
      if (!answer) continue;
      const std::size_t index = answer->number - first;
      answered[index] = {nullptr, candidate_run_from(*answer), Clock::now() - given[index]};
      for (; answered.contains(next); answered.erase(next++)) {
        const auto end = wanted_of(answered[next].seen);
        if (!end) continue;
        smallest_ = count_text(candidates[next]);
        best_ = {candidates[next], *end};
        latest_ = std::move(answered[next]);
        latest_.scenario = candidates[next];
        return next;
      }
    }
    return std::nullopt;
  }

  CandidateRun recall_or_run(const Json& scenario) {
    return scenario == latest_.scenario ? latest_.seen : run(scenario);
  }

  std::optional<Look> look(const Json& scenario) {
    if (expired()) return std::nullopt;
    CandidateRun found = recall_or_run(scenario);
    if (!found.digest) return std::nullopt;
    const auto index = static_cast<std::size_t>(
        std::ranges::find(found.ends, wanted_, &RunEnd::fingerprint) - found.ends.begin());
    Look look = index < found.looks.size() ? found.looks[index] : Look();
    look.history = std::move(found.history);
    return look;
  }

  [[nodiscard]] std::optional<RunEnd> wanted_of(const CandidateRun& found) const {
    for (const RunEnd& end : found.ends) {
      if (end.finding() && end.fingerprint == wanted_) return end;
    }
    return std::nullopt;
  }

 private:
  struct Run {
    Json scenario;
    CandidateRun seen;
    Clock::duration took;
  };

  // A candidate that is much slower than the scenario is not worth waiting for.
  [[nodiscard]] std::chrono::seconds candidate_limit() const {
    return std::max(patience_, std::chrono::ceil<std::chrono::seconds>(latest_.took * 3));
  }

  [[nodiscard]] std::string state() const { return fmt::format("{} runs, {}", runs_, smallest_); }

  // Returns the number of the first task. Short runs of an earlier batch may finish, because
  // replacing a worker and its interpreter takes longer.
  std::uint64_t begin_batch(std::size_t tasks) {
    if (pool_.open() >= jobs_ || latest_.took > worth_a_restart) pool_.clear();
    return std::exchange(next_task_, next_task_ + tasks);
  }

  // Drops the answers to tasks before `first`.
  std::optional<WorkerAnswer> take(std::uint64_t first) {
    log_.note([this] { return state(); });
    if (shows_progress_ && Clock::now() >= next_line_) {
      fmt::print(stderr, "{}\n", state());
      next_line_ = Clock::now() + between_lines;
    }
    auto answer = pool_.take(std::chrono::milliseconds(200));
    // A signal to the process group also ends the workers, which says nothing about a candidate.
    if (!answer || interrupted() || answer->number < first) return std::nullopt;
    ++runs_;
    return answer;
  }

  [[nodiscard]] std::string task_for(const Json& scenario) const {
    return candidate_task(scenario, wanted_.empty() || wanted_ == hosted::shared_state_rule);
  }

  static constexpr std::chrono::milliseconds worth_a_restart{1000};
  static constexpr std::chrono::seconds between_lines{10};  // of progress

  NotesInterrupts notes_;
  bool shows_progress_;
  std::chrono::seconds patience_, time_limit_;
  WorkerPool pool_;
  std::size_t jobs_;
  Clock::time_point until_, next_line_ = Clock::now() + between_lines;
  ProgressLog log_;
  std::string wanted_, smallest_;
  std::pair<Json, RunEnd> best_;
  std::uint64_t runs_ = 0, next_task_ = 0;
  Run latest_{};  // of run(), or the accepted candidate
};

// The end to keep: that of the given rule, or else the first one that makes the run fail. If the
// scenario allows all of its violations, the first of those is kept.
std::optional<RunEnd> choose(const CandidateRun& seen, const std::string& rule,
                             const std::vector<std::string>& allowed) {
  std::optional<RunEnd> excused;
  for (const RunEnd& end : seen.ends) {
    if (!end.finding() || (!rule.empty() && end.rule != rule)) continue;
    if (!excused && std::count(allowed.begin(), allowed.end(), end.rule) > 0) excused = end;
    if (!excused || is_of_claim(end.rule)) return end;
  }
  return excused;
}

// Why the run gave no verdict, or an empty string if it gave one.
std::string why_no_verdict(const CandidateRun& seen) {
  const bool decided = seen.ends.empty() || seen.ends.front().kind == RunEnd::Kind::violated;
  return decided ? "" : seen.ends.front().text;
}

int report_undecided(const ShrinkFlags& flags, const CandidateRun& seen) {
  fmt::print(stderr, "{}: cannot shrink a run without a verdict: {}\n", flags.file,
             why_no_verdict(seen));
  return exit_undecided;
}

// A file, or what the folder of a run says that it ran.
Scenario load_named(const std::string& file) {
  if (!fs::is_directory(file)) return load_scenario(file);
  Json manifest = manifest_of_run(file);
  const Json seed = manifest.value("seed", Json(1));
  // The folder has no copy of a Maelstrom program, and only this file has the relative path to it.
  const Json effective = manifest.value("effective_scenario", Json());
  if (const fs::path test = fs::path(file) / "scenario.json";
      effective.contains("protocol") && effective["protocol"].is_string() &&
      subject_of(effective).files == Subject::Files::command && fs::exists(test)) {
    manifest["effective_scenario"] = Document::load(test).json();
    manifest["scenario_file"] =
        (file / fs::path(manifest.value("scenario_file", test.string())).filename()).string();
  }
  Scenario kept = kept_scenario(file, manifest, {{"seed", seed.dump()}});
  if (!predates_queues(kept) || !limits_bandwidth(kept)) return kept;
  // The shrunk file must name the model that the run used.
  return parse_scenario(kept.file, kept.resolved, {{"network.queues", "false"}});
}

// Beside what was read, so that it finds the same files; of a folder, in the folder.
fs::path path_of(const ShrinkFlags& flags, const Scenario& loaded) {
  if (!flags.out.empty()) return flags.out;
  const fs::path read = loaded.file;
  const bool inside = !fs::is_directory(flags.file) || has_inputs(flags.file);
  return (inside ? read.parent_path() : fs::path(flags.file)) /
         (read.stem().string() + ".shrunk.json");
}

// Returns what was written.
Json write_result(const fs::path& path, const Json& small, const RunEnd& end,
                  const Json& original) {
  Json result = put_down(told(small, end), original, path.string());
  if (subject_of(original).keeps_expectations && small.contains("expect"))
    result["expect"].update(small["expect"]);
  (void)parse_scenario(path.string(), result.dump());
  if (write_named_output(path, pretty(result))) return result;
  throw OutputError(fmt::format("{}: cannot write; choose another with --out", path.string()));
}

int keep_best(const ShrinkFlags& flags, const fs::path& path, const Json& original,
              const Laboratory& laboratory) {
  const auto& [best, end] = laboratory.best();
  const Json result = write_result(path, best, end, original);
  fmt::print(stderr, "interrupted; the smallest scenario so far has {}; to go on, shrink {}\n",
             count_text(result), path.string());
  const Json answer{{"file", path.string()}, {"rule", end.rule}, {"complete", false}};
  if (flags.json) fmt::print("{}\n", json_text(answer));
  return exit_interrupted;
}

// The shrinker counts and removes nodes without reading the protocol's declaration.
Json with_all_kinds(Json scenario, const std::string& file) {
  const Scenario parsed = read_generated(file, scenario);
  if (parsed.kinds.empty()) return scenario;
  scenario["nodes"] = parsed.nodes;
  scenario["kinds"] = Json::object();
  for (const NodeKind& kind : parsed.kinds) scenario["kinds"][kind.name] = kind.count;
  return scenario;
}

// The scenario that the search starts from.
Json plain_scenario(const Json& scenario, const std::string& file) {
  Json plain = anchored(scenario, file);
  for (const char* key : {"violates", "sometimes"}) {
    if (plain.contains("expect")) plain["expect"].erase(key);
  }
  if (!subject_of(plain).keeps_expectations) return with_all_kinds(std::move(plain), file);
  plain.erase("sweep");
  if (plain.contains("expect")) plain["expect"].erase("sweep");
  plain.emplace("faults", Json::array());
  return plain;
}

Json smallest_scenario(const Json& plain, const ProtocolFormat& format, const RunEnd& end,
                       Laboratory& laboratory) {
  const Trial trial{[&](const std::vector<Json>& some) { return laboratory.first_same(some); },
                    [&](const Json& one) { return laboratory.look(one); },
                    [&] { return laboratory.expired(); }};
  Json bare = subject_of(format).keeps_expectations ? plain : stripped(plain, end);
  if (const Json limited = with_declared_limits(bare, format); limited != bare) {
    if (laboratory.wanted_of(laboratory.run(limited))) {
      bare = limited;
    } else {
      fmt::print(stderr, "warning: the scenario does not fail within the protocol's limits\n");
    }
  }
  const bool again = bare == plain || laboratory.wanted_of(laboratory.run(bare));
  return again ? shrink(bare, trial, rests_on_recovery(plain, end.rule)) : plain;
}

// Runs the written file as a user would, which also writes the report. Returns the run's summary,
// or null after saying why the run was not the same.
Json confirm_with_report(const ShrinkFlags& flags, const fs::path& path, const Json& digest) {
  std::vector<std::string> words{"run", "--fabric", "loop", "--json", "--with-timeline"};
  if (!flags.explain_in.empty()) words.push_back("--out=" + flags.explain_in);
  words.insert(words.end(), {"--", path.string()});
  const Json summary = Json::parse(output_of_self(words), nullptr, false);
  if (!summary.is_object())
    throw OutputError(path.string() + ": the scenario was written, but its report was not");
  if (summary.at("digest") == digest) return summary;
  fmt::print(stderr,
             "{0}: the failure does not repeat exactly; find the first bytes that differ with {1} "
             "run {2} --twice\n",
             path.string(), own_command(), command_argument(path.string()));
  return nullptr;
}

std::string explanation_of(const Json& run) {
  std::string text;
  for (const Json& line : run.at("timeline")) text += line.get<std::string>() + "\n";
  return text + run.value("chain", "");
}

int shrink_file(ShrinkFlags flags) {
  const Scenario loaded = load_named(flags.file);
  require_loop(loaded);
  const Json scenario = Json::parse(loaded.resolved);
  const bool is_slow = subject_of(*loaded.format).run_cost == RunCost::high;
  if (is_slow && std::ranges::count(flags.given, "--seconds") == 0) flags.seconds = 600;
  if (is_slow && std::ranges::count(flags.given, "--patience") == 0) flags.patience = 60;
  if (!flags.explain_in.empty()) require_writable(flags.explain_in);
  const fs::path path = path_of(flags, loaded);
  Laboratory laboratory(flags, {path.string() + ".log", "shrink"}, *loaded.format);
  const auto start = Clock::now();
  const Json plain = plain_scenario(scenario, loaded.file);
  const std::string rule = flags.rule.empty() ? loaded.expect.violates : flags.rule;
  const auto original = laboratory.run(plain);
  const auto first = choose(original, rule, loaded.expect.may_violate);
  if (!first && !why_no_verdict(original).empty()) return report_undecided(flags, original);
  if (!first) {
    fmt::print(
        stderr, "{}: {}; there is nothing to shrink\n", flags.file,
        rule.empty() ? "the scenario does not fail" : "the rule '" + rule + "' is not violated");
    return exit_undecided;
  }
  laboratory.look_for(plain, *first);
  Json small;
  CandidateRun repeated;
  try {
    small = smallest_scenario(plain, *loaded.format, *first, laboratory);
    if (laboratory.interrupted()) throw Interrupted();
    repeated = is_slow ? laboratory.recall_or_run(small) : laboratory.run(small);
  } catch (const Interrupted&) {
    return keep_best(flags, path, scenario, laboratory);
  }
  const auto last = laboratory.wanted_of(repeated);
  if (!last && !repeated.digest) return report_undecided(flags, repeated);
  if (!last) {
    fmt::print(stderr,
               "{}: the failure is not reproducible; check determinism with lockstep run --twice\n",
               flags.file);
    return exit_not_deterministic;
  }
  const Json result = write_result(path, small, *last, scenario);
  const bool complete = !laboratory.expired();
  const bool has_report = (is_slow || !flags.explain_in.empty()) && repeated.digest;
  const Json run =
      has_report ? confirm_with_report(flags, path, digest_text(*repeated.digest)) : Json();
  if (has_report && run.is_null()) return exit_not_deterministic;
  const std::string report = has_report ? run.at("path").get<std::string>() + "/report.html" : "";
  const std::chrono::duration<double> spent = Clock::now() - start;
  if (flags.json) {
    Json answer{{"file", path.string()},
                {"rule", last->rule},
                {"fingerprint", last->fingerprint},
                {"text", last->text},
                {"nodes", result.value("nodes", 3)},
                {"faults", result.value("faults", Json::array()).size()},
                {"operations", load_of(result).value("script", Json::array()).size()},
                {"generated_load", !load_of(result).empty() && !load_of(result).contains("script")},
                {"runs", laboratory.runs()},
                {"seconds", spent.count()},
                {"complete", complete}};
    if (has_report) answer.update({{"digest", run.at("digest")}, {"report", report}});
    if (has_report && !flags.explain_in.empty())
      answer.update({{"size", count_text(result)}, {"explanation", explanation_of(run)}});
    fmt::print("{}\n", json_text(answer));
    return exit_pass;
  }
  fmt::print("{}: {}\n", last->rule, last->text);
  fmt::print("before: {}\nafter:  {}{}\n", count_text(scenario), count_text(result),
             complete ? "" : " (time limit reached; raise it with --seconds)");
  fmt::print("{} runs in {:.1f} s: {}\n", laboratory.runs(), spent.count(), path.string());
  if (has_report)
    fmt::print("digest: {}, also in a second run\nreport: {}\n",
               run.at("digest").get<std::string>(), report);
  return exit_pass;
}

}  // namespace

Word shrink_word() {
  Word word("shrink",
            "Reduce a failing scenario to a small one that still fails. Exit 2 if the scenario "
            "does not fail.");
  auto& flags = word.keep<ShrinkFlags>();
  word.given = &flags.given;
  word.argument("FILE", flags.file, "scenario file or run folder");
  word.flag("--out FILE", flags.out, "output file (default: FILE with the extension .shrunk.json)");
  word.flag("--rule RULE", flags.rule,
            "invariant that must stay violated (default: the one FILE expects, or the first one "
            "violated)");
  word.flag("--seconds N", within(flags.seconds, 1, 86'400),
            "stop after N seconds and keep the smallest scenario so far (600 for servers)");
  word.flag("--jobs N", within(flags.jobs, 1, 1024), "number of worker processes");
  word.flag("--patience N", within(flags.patience, 1, 86'400),
            "seconds without progress until a run counts as hung (60 for servers)");
  word.flag("--json", flags.json, "print only one JSON object");
  word.flag("--explain-in FOLDER", flags.explain_in, "").hidden = true;
  word.runs([&] { return shrink_file(flags); });
  return word;
}

}  // namespace lockstep::sim
