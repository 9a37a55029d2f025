// fuzz: attacks a protocol with drawn scenarios; each finding is saved as a scenario.
#include <fmt/format.h>
#include <fmt/ranges.h>
#include <unistd.h>

#include <algorithm>
#include <charconv>
#include <ctime>
#include <filesystem>
#include <sstream>

#include "core/base/random.hpp"
#include "sim/hosted/administration/requests.hpp"
#include "sim/program/common/exit_codes.hpp"
#include "sim/program/common/flag_order.hpp"
#include "sim/program/common/own_command.hpp"
#include "sim/program/common/progress_log.hpp"
#include "sim/program/common/unused_flags.hpp"
#include "sim/program/common/whole_files.hpp"
#include "sim/program/fuzz/campaign.hpp"
#include "sim/program/fuzz/campaign_remarks.hpp"
#include "sim/program/fuzz/code/code_coverage.hpp"
#include "sim/program/fuzz/corpus.hpp"
#include "sim/program/fuzz/crash_points.hpp"
#include "sim/program/fuzz/distributed.hpp"
#include "sim/program/fuzz/fault_effects.hpp"
#include "sim/program/fuzz/findings.hpp"
#include "sim/program/fuzz/flags.hpp"
#include "sim/program/fuzz/generation.hpp"
#include "sim/program/fuzz/growth.hpp"
#include "sim/program/fuzz/programs.hpp"
#include "sim/program/fuzz/shard_result.hpp"
#include "sim/program/fuzz/shrunk_finding.hpp"
#include "sim/program/fuzz/strategies.hpp"
#include "sim/program/fuzz/subject.hpp"
#include "sim/program/fuzz/summary.hpp"
#include "sim/program/results/results.hpp"
#include "sim/program/words.hpp"
#include "sim/scenario/generated.hpp"
#include "sim/scenario/ignored_rules.hpp"
#include "sim/scenario/parse.hpp"
#include "sim/search/fuzz/pretty.hpp"
#include "sim/search/walk/walk.hpp"
#include "sim/world/byzantine/declaration.hpp"
#include "sim/world/registry.hpp"
#include "sim/world/trace/json_text.hpp"

namespace lockstep::sim {
namespace fs = std::filesystem;
namespace {

constexpr RemarkKind undeclared_round_fault{"undeclared_round_fault"};

// "A..B", "A.." or "A".
void read_seeds(const std::string& text, CampaignPlan& plan) {
  const auto refuse = [&]() {
    throw BadUsage("--seeds: expected A..B with A <= B, A.. or a single seed, not '" + text + "'");
  };
  const auto number = [&](std::string_view digits, std::uint64_t& value) {
    const auto result = std::from_chars(digits.data(), digits.data() + digits.size(), value);
    if (result.ec != std::errc() || result.ptr != digits.data() + digits.size()) refuse();
  };
  const std::size_t dots = text.find("..");
  number(std::string_view(text).substr(0, dots), plan.first);
  plan.last = plan.first;
  if (dots == std::string::npos) return;
  plan.last = UINT64_MAX;
  if (text.size() > dots + 2) number(std::string_view(text).substr(dots + 2), plan.last);
  if (plan.last < plan.first) refuse();
}

// "C,D,R".
ByzzFuzz read_byzzfuzz(const std::string& text, const ProtocolFormat& format) {
  ByzzFuzz bounds;
  std::istringstream numbers(text);
  char comma = 0;
  numbers >> bounds.changed >> comma >> bounds.partitioned >> comma >> bounds.rounds;
  if (text != fmt::format("{},{},{}", bounds.changed, bounds.partitioned, bounds.rounds) ||
      std::max({1U, bounds.changed, bounds.partitioned}) > bounds.rounds ||
      bounds.rounds > ByzzFuzz::max_rounds) {
    throw BadUsage(
        fmt::format("--byzzfuzz: expected C,D,R with R from 1 to {}, and C and D at most R, as in "
                    "2,1,8; not {}",
                    ByzzFuzz::max_rounds, in_quotes(text)));
  }
  if (!format.byzantine) {
    throw BadUsage("--byzzfuzz: the protocol " + format.name +
                   " makes no Byzantine declaration, so it has no rounds; omit the flag");
  }
  if (!format.byzantine->has_rounds && bounds.partitioned > 0) {
    throw BadUsage("--byzzfuzz: the Byzantine declaration of " + format.name +
                   " names no round, so no partition would apply; set its 'round', or use D = 0");
  }
  return bounds;
}

void require_room_for_rounds(CampaignPlan& plan) {
  const FaultModel model = fault_model_of(plan);
  Json round = Json::object();
  if (plan.byzzfuzz->changed > 0) round["changes"] = true;
  if (plan.byzzfuzz->partitioned > 0) round["partition"] = true;
  const std::string objection = model.objection_to_rounds({{"rounds", Json::array({round})}});
  if (!objection.empty() && !model.is_narrowed()) {
    plan.remarks.add(undeclared_round_fault,
                     fmt::format("--byzzfuzz asks for partitions, but {} does not declare that it "
                                 "tolerates {}, so a finding may be no bug; add the fault to its "
                                 "fuzzer settings, or use D = 0",
                                 plan.protocol, in_quotes(objection)));
  } else if (!objection.empty()) {
    throw BadUsage("--byzzfuzz: the key 'fuzz' does not allow " + in_quotes(objection) +
                   "; change the key, or omit the flag");
  }
}

std::vector<std::string_view> known_strategies() {
  std::vector<std::string_view> known(guided::strategy_names.begin(), guided::strategy_names.end());
  known.insert(known.end(), {walk::strategy_name, crash_point_strategy, hosted::membership,
                             hosted::transfers, hosted::compaction});
  return known;
}

void read_strategies(const FuzzFlags& flags, CampaignPlan& plan) {
  const std::vector<std::string>& without = flags.without;
  const std::vector<std::string_view> known = known_strategies();
  for (const std::string& name : without) {
    if (std::find(known.begin(), known.end(), name) == known.end())
      throw BadUsage(fmt::format("--without: expected one of {}, not {}", fmt::join(known, ", "),
                                 in_quotes(name)));
  }
  const bool has_crash_points = subject_of(plan).shows_system_calls;
  if (!without.empty() && !is_guided(plan) && !has_crash_points)
    throw BadUsage("--without: the campaign has only one strategy; omit the flag");
  plan.strategies = {without};
  find_misfits(plan);
  if (!plan.strategies.has(guided::Strategy::broad) && !has_dense_runs(plan) && !has_crash_points) {
    throw BadUsage("--without broad: the campaign has no dense runs either (" +
                   obstacle_to_dense_runs(plan) + "); keep one of the two");
  }
  plan.strategies.only_walks = flags.walks;
  if (const std::string obstacle = obstacle_to_walks(plan); flags.walks && !obstacle.empty())
    throw BadUsage("--walks: " + obstacle + "; omit one of the two");
}

// Seeds nobody has tried, in a range that is easy to type again.
std::uint64_t fresh_seed() {
  return mix_seed(static_cast<std::uint64_t>(std::time(nullptr)),
                  static_cast<std::uint64_t>(getpid())) %
         1'000'000'000'000 / 1'000'000 * 1'000'000;
}

void note_flags_without_effect(const FuzzFlags& flags, Remarks& notes) {
  if (flags.no_write)
    note_unused_flags(flags.given, {"--out", "--shrink-seconds"}, "with --no-write", notes);
  if (flags.json)
    note_unused_flags(flags.given, {"--shrink-seconds", "--verbose"}, "with --json", notes);
}

// Tries the settings on one scenario, so that a mistake in them does not become a finding.
void add_settings(const FuzzFlags& flags, const ProtocolFormat& format, CampaignPlan& plan) {
  CampaignSettings& settings = plan.settings;
  std::optional<Scenario> sample;  // its format also has the rules of a server's client
  if (plan.base || !settings.overrides.empty()) {
    CampaignPlan trial = plan;
    trial.settings.attempts = 300;
    const Json drawn = drawn_scenario(trial, 1);
    settings.ignored =
        drawn.value(Json::json_pointer("/expect/ignore"), std::vector<std::string>());
    if (!flags.ignored.empty()) sample = read_generated("seed-1", drawn);
  }
  for (const std::string& rule : flags.ignored) {
    if (rule == faulty_nodes_name && std::ranges::count(format.rules, rule) == 0) {
      plan.ignores_traitors = true;
      continue;
    }
    if (const std::string why = why_not_ignorable(sample ? *sample->format : format, rule);
        !why.empty())
      throw BadUsage("--ignore: " + why);
    if (std::ranges::count(settings.ignored, rule) == 0) settings.ignored.push_back(rule);
  }
}

CampaignPlan plan_of(const FuzzFlags& flags) {
  CampaignPlan plan;
  read_subject(flags, plan);
  const ProtocolFormat& format = protocol_named(plan.protocol).format;
  note_flags_without_effect(flags, plan.remarks);
  plan.budget = flags.budget == "none" ? Budget::none : Budget::majority;
  if (flags.seeds.empty()) {
    plan.first = fresh_seed();
  } else {
    read_seeds(flags.seeds, plan);
  }
  if (!flags.byzzfuzz.empty()) {
    plan.byzzfuzz = read_byzzfuzz(flags.byzzfuzz, format);
    require_room_for_rounds(plan);
    (void)drawn_scenario(plan, plan.first);  // rejects a cluster that is too small
  }
  add_settings(flags, format, plan);
  if (flags.minutes) {
    plan.time = std::chrono::seconds(static_cast<std::int64_t>(*flags.minutes * 60));
  } else if (plan.last == UINT64_MAX) {
    plan.time = std::chrono::minutes(has_few_runs(plan) ? program_campaign_minutes : 1);
  }
  read_strategies(flags, plan);
  if (flags.strict) plan.strict = true;
  plan.jobs = flags.jobs;
  plan.twice_percent = flags.twice;
  plan.patience = std::chrono::seconds(flags.patience);
  if (flags.stop_at) plan.most_findings = *flags.stop_at;
  plan.dies = flags.dies;
  plan.hangs = flags.hangs;
  if (flags.shard_result) plan.part = CampaignPlan::Part::seeds;
  if (!subject_of(plan).needs_scenario_file) return plan;
  find_start_of_service(plan);
  if (!plan.strategies.has(guided::Strategy::broad) && !plan.crash_points) {
    throw BadUsage("--without broad: the campaign has no crash points either (" +
                   obstacle_to_crash_points(plan) + "); omit the flag");
  }
  return plan;
}

// One line on stderr, each second on a terminal and each ten elsewhere.
class Ticker {
 public:
  explicit Ticker(const CampaignPlan& plan) : plan_(plan), terminal_(isatty(STDERR_FILENO) != 0) {}
  ~Ticker() { clear(); }
  Ticker(const Ticker&) = delete;
  Ticker& operator=(const Ticker&) = delete;

  void clear() {
    if (terminal_ && shown_) fmt::print(stderr, "\r\033[K");
    shown_ = false;
  }
  void show(const CampaignResult& result) {
    const double wall = result.wall_seconds;
    if (wall < next_ || (result.runs == 0 && wall < 10 && has_few_runs(plan_))) return;
    next_ = wall + (terminal_ ? 1 : 10);
    fmt::print(stderr, "{}{}{}", terminal_ ? "\r\033[K" : "", text(result), terminal_ ? "" : "\n");
    std::fflush(stderr);
    shown_ = true;
  }
  [[nodiscard]] std::string text(const CampaignResult& result) const {
    const double wall = result.wall_seconds, runs = static_cast<double>(result.runs);
    std::string line = fmt::format("{} runs, {}, {} found", result.runs, speed_text(plan_, result),
                                   result.findings);
    if (const double left = seconds_left(result, runs / wall); left >= 0)
      line += fmt::format(", {:.0f} s to go", left);
    return line;
  }

 private:
  // The earlier of the two ends; negative when there is none.
  [[nodiscard]] double seconds_left(const CampaignResult& result, double speed) const {
    double left = -1;
    if (plan_.last != UINT64_MAX && speed > 0)
      left = static_cast<double>(plan_.last - plan_.first + 1 - result.runs) / speed;
    if (plan_.time) {
      const double time = static_cast<double>(plan_.time->count()) - result.wall_seconds;
      left = left < 0 ? time : std::min(left, time);
    }
    return left;
  }

  const CampaignPlan& plan_;
  const bool terminal_;
  bool shown_ = false;
  double next_ = 1;
};

int print_scenario(CampaignPlan plan, const FuzzFlags& flags) {
  plan.last = *flags.print;
  if (flags.seeds.empty() || plan.first > plan.last) plan.first = plan.last;
  if (flags.seeds.empty() && is_guided(plan)) {
    fmt::print(stderr,
               "note: this is the scenario of a campaign that starts at seed {}; for another "
               "campaign, add its --seeds\n",
               plan.first);
  }
  const Json scenario = last_scenario(plan);
  if (scenario.is_null()) return exit_interrupted;
  fmt::print("{}", pretty(scenario));
  return exit_pass;
}

void refuse_conflicting_flags(const FuzzFlags& flags) {
  const auto refuse = [&](std::initializer_list<const char*> names, const char* why) {
    for (const char* name : names) {
      if (std::ranges::count(flags.given, name) > 0)
        throw BadUsage(fmt::format("{}: {}", name, why));
    }
  };
  if (flags.junit && flags.print) throw BadUsage("--print runs nothing; omit --junit");
  if (flags.coverage && flags.print) throw BadUsage("--print runs nothing; omit --coverage");
  if (flags.coverage && flags.coverage->empty()) throw BadUsage("--coverage: expected a file");
  if (flags.corpus && flags.corpus->empty()) throw BadUsage("--corpus: expected a folder");
  if (flags.engine != "parallel")
    refuse({"--sshlogin", "--sshloginfile"}, "requires --engine parallel");
  if (flags.engine != "slurm") refuse({"--slurm-option"}, "requires --engine slurm");
  if (flags.engine == "local") {
    refuse({"--shards"}, "requires --engine parallel or --engine slurm");
  } else {
    refuse({"--print", "--no-write"}, "applies only to this machine; omit --engine");
  }
}

// A full disk must not hide the campaign's summary.
void save_growth(const CampaignPlan& plan, const FuzzFlags& flags, const CampaignResult& result) {
  const fs::path file = fs::path(flags.out) / folder_of_findings(plan) / growth_file_name;
  if (!write_named_output(file, result.growth->csv(result.runs)))
    fmt::print(stderr, "warning: {}: cannot write; is the disk full?\n", file.string());
}

int fuzz(const FuzzFlags& flags) {
  refuse_conflicting_flags(flags);
  if (flags.junit) write_unfinished_junit(*flags.junit, flags.protocol);
  if (flags.coverage && !flags.shard_result) clear_coverage_file(*flags.coverage);
  CampaignPlan plan = plan_of(flags);
  std::optional<Corpus> corpus;
  if (flags.corpus) {
    const bool writes = !flags.no_write && !flags.print && !flags.shard_result;
    plan.corpus = &corpus.emplace(*flags.corpus, plan, writes);
  }
  if (flags.print) return print_scenario(plan, flags);
  std::optional<CodeCoverage> code;
  if (flags.coverage) plan.code_coverage = &code.emplace(plan, *flags.coverage);
  if (flags.shard_result)
    return run_campaign_shard(plan, *flags.shard_result) ? exit_pass : exit_interrupted;
  if (!flags.no_write) require_writable(fs::path(flags.out) / folder_of_findings(plan));
  std::optional<ShardFolder> shards;
  if (flags.engine != "local") {
    plan.first = shards.emplace(plan, flags).first_seed();
    warn_of_unmerged_findings(*shards, plan.remarks);
  }
  if (!flags.json) {
    fmt::print("fuzz {}: seeds {}..{}\n",
               subject_of(plan).needs_scenario_file ? plan.programs : plan.protocol, plan.first,
               plan.last == UINT64_MAX ? "" : std::to_string(plan.last));
    std::fflush(stdout);
  }
  Findings findings(plan, flags);
  std::optional<CampaignResult> result;
  {
    Ticker ticker(plan);
    ProgressLog log;
    if (!flags.no_write)
      log = {fs::path(flags.out) / folder_of_findings(plan) / progress_log_name,
             fmt::format("fuzz from seed {}", plan.first)};
    CampaignEvents events;
    events.found = [&](const Finding& finding) {
      ticker.clear();
      findings.add(finding);
    };
    events.tick = [&](const CampaignResult& so_far) {
      ticker.show(so_far);
      log.note([&] { return ticker.text(so_far); });
    };
    result = shards ? run_distributed_campaign(plan, flags, *shards, events)
                    : run_campaign(plan, events);
    log.end(fmt::format("{} runs, {} found", result->runs, result->findings));
  }
  if (subject_of(plan).starts_processes) complete_checks(plan, *result);
  list_tolerance(plan, *result);
  if (result->findings == 0) result->never_seen.list_unanswered_operations(result->checks);
  if (corpus) corpus->save();
  if (code) code->finish(*result);
  if (!flags.no_write) save_growth(plan, flags, *result);
  if (shards && result->incomplete.empty()) shards->remove();
  const CampaignSummary summary{plan, *result, findings.found(), flags.settings};
  if (!flags.json && !result->interrupted) print_shrunk_findings(findings.found(), flags);
  fmt::print("{}", flags.json ? summary.json().dump() + "\n" : summary.text(flags.verbose));
  if (flags.junit) summary.write_junit_report(*flags.junit);
  if (result->interrupted) return exit_interrupted;
  if (result->findings == 0)
    return why_undecided(plan, *result).empty() ? exit_pass : exit_undecided;
  return findings.differs_only() ? exit_not_deterministic : exit_violated;
}

void add_distribution_flags(Word& word, FuzzFlags& flags) {
  word.flag("--engine", one_of(flags.engine, {"local", "parallel", "slurm"}),
            "where to run the seeds: on this machine, with GNU Parallel, or with Slurm");
  word.flag(
      "--shards N", within(flags.shards, 1, 10'000),
      "with --engine: split the seeds into N campaigns; --minutes and --stop-at apply to each");
  word.flag("--sshlogin HOSTS", flags.hosts,
            "with --engine parallel: hosts in GNU Parallel's syntax, as in 8/n1,n2");
  word.flag("--sshloginfile FILE", flags.hosts_file,
            "with --engine parallel: file with one host per line");
  word.flag("--slurm-option OPTION", flags.slurm_options,
            "with --engine slurm: pass an option to sbatch; may be repeated");
  word.flag("--shard-result FILE", flags.shard_result, "").hidden = true;
}

}  // namespace

Word fuzz_word() {
  std::vector<std::string> attacked;
  for (const Protocol& protocol : protocols())
    if (protocol.attacks) attacked.push_back(protocol.format.name);
  Word word(
      "fuzz",
      "Fuzz a protocol or a server with randomly generated scenarios. Exit 1 if an invariant is "
      "violated, or a run crashes or hangs. Exit 2 if nothing was judged.");
  auto& flags = word.keep<FuzzFlags>();
  word.given = &flags.given;
  command_line::Value protocol = one_of(flags.protocol, attacked);
  protocol.take = [&flags, take_name = protocol.take](const std::string& text) {
    if (!names_program(text)) return take_name(text);
    flags.protocol = text;
  };
  word.argument(
      "PROTOCOL", protocol,
      fmt::format("your own protocol, such as ring.py; a scenario file, also of a server or a "
                  "Maelstrom program; or one of {}",
                  fmt::join(attacked, ", ")));
  word.flag(
      "--seeds A..B", flags.seeds,
      "inclusive range of seeds; A.. continues until the time limit (default: new random seeds)");
  word.flag("--minutes N", within(flags.minutes, 0.01, 100'000.0),
            "time limit (default: 1, or 5 for servers and Maelstrom programs, or none if --seeds "
            "has an upper end)");
  word.flag("--jobs N", within(flags.jobs, 1, 1024),
            "number of worker processes; with --engine parallel, per host, and one per core unless "
            "set; with --engine slurm, per task");
  word.flag("--corpus FOLDER", flags.corpus,
            "keep findings and the runs that reached new states in FOLDER/<protocol>/; replay them "
            "first, and continue from them");
  word.flag("--from FILE", flags.from, "generate only variations of this scenario");
  word.flag("--set PATH=VALUE", flags.settings,
            "fix a value in every scenario, as in --set nodes=3; may be repeated");
  word.flag("--ignore RULE", flags.ignored,
            "switch off this rule and keep checking the others; may be repeated");
  word.flag("--byzzfuzz C,D,R", flags.byzzfuzz,
            "for a Byzantine protocol: of the first R rounds, change a faulty node's messages in C "
            "and partition the network in D");
  word.flag("--budget", one_of(flags.budget, {"majority", "none"}),
            "fault budget. majority: a majority is available in the end, and liveness is required; "
            "none: check safety only");
  word.flag(
      "--without STRATEGY", flags.without,
      fmt::format("switch off one of {}; may be repeated", fmt::join(known_strategies(), ", ")));
  word.flag("--walks", flags.walks, "make every run a walk, whose faults follow the nodes' steps");
  word.flag("--out FOLDER", flags.out,
            "save failing scenarios as FOLDER/<protocol>/seed-<seed>.json");
  word.flag("--twice PERCENT", within(flags.twice, 0, 100),
            "percentage of seeds to run twice; exit 3 if the digests differ");
  word.flag("--stop-at N", flags.stop_at, "stop after N findings");
  word.flag("--patience N", within(flags.patience, 1, 86'400),
            "seconds without progress until a run counts as hung, or a shard's result as lost");
  word.flag("--print SEED", flags.print,
            "print the scenario generated from this seed without running it");
  word.flag("--no-write", flags.no_write,
            "do not save or shrink failing scenarios, or change the corpus");
  word.flag(
      "--shrink-seconds N", within(flags.shrink_seconds, 0, 86'400),
      "shrink the first violation of each rule for this long, and explain it; 0 does neither");
  word.flag("--verbose", flags.verbose,
            "also list the injected faults, the coverage conditions, the strategies and what each "
            "rule requires");
  word.flag("--strict", flags.strict, "exit 2 if a declared check was never judged");
  word.flag("--junit FILE", flags.junit, "also write a JUnit XML report");
  word.flag("--coverage FILE", flags.coverage,
            "write the lines and branches of your protocol that ran, in the lcov format");
  word.flag("--json", flags.json, "print only one JSON object");
  add_distribution_flags(word, flags);
  // For tests: the run of this seed aborts, or never ends.
  word.flag("--dies-at SEED", flags.dies, "").hidden = true;
  word.flag("--hangs-at SEED", flags.hangs, "").hidden = true;
  list_first(word, {"--seeds", "--minutes", "--stop-at", "--jobs", "--set", "--ignore", "--strict",
                    "--verbose", "--out", "--corpus", "--coverage", "--junit", "--json"});
  word.runs([&] { return fuzz(flags); });
  return word;
}

}  // namespace lockstep::sim
