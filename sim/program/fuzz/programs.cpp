#include "sim/program/fuzz/programs.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <filesystem>
#include <map>

#include "sim/base/file_extension.hpp"
#include "sim/check/first_contents.hpp"
#include "sim/hosted/phase_observer.hpp"
#include "sim/program/common/interrupts.hpp"
#include "sim/program/common/own_command.hpp"
#include "sim/program/fuzz/crash_points.hpp"
#include "sim/program/fuzz/subject.hpp"
#include "sim/program/run/execute.hpp"
#include "sim/program/run/output_log.hpp"
#include "sim/scenario/generated.hpp"
#include "sim/scenario/parse.hpp"
#include "sim/scenario/units.hpp"
#include "sim/search/fuzz/draw_programs.hpp"

namespace lockstep::sim {
namespace {

// Below this many calls, a start takes only milliseconds.
constexpr std::uint64_t calls_of_a_dear_start = 1500, most_rounds = 8;

// When the faults can begin: after the first success, and once a few operations are likely to have
// succeeded with any seed. Without clients, nothing shows that.
Duration start_of_service(const Scenario& scenario, const Outcome& outcome) {
  if (const auto known = subject_of(*scenario.format).ready_after) return *known;
  if (scenario.workload.clients == 0) return scenario.duration / 4;
  std::string reason = "no operation was made";
  std::vector<Instant> successes;
  for (const HistoryOperation& one : outcome.history) {
    if (one.invoked.since_start() >= scenario.duration) break;
    if (one.outcome != HistoryOperation::Outcome::ok)
      reason = "the last one ended with " + in_quotes(one.reason);
    if (one.outcome == HistoryOperation::Outcome::ok && !is_first_contents(one))
      successes.push_back(one.returned);
  }
  if (!successes.empty()) {
    const Duration several =
        std::min(scenario.duration * 8 / std::ssize(successes), scenario.duration / 3);
    return milliseconds(
        (std::max(successes.front().since_start(), several).ns() / 100'000'000 + 2) * 100);
  }
  if (!outcome.violations.empty()) return Duration(0);  // the campaign will report it
  throw ScenarioError(
      scenario.file, {}, "workload",
      fmt::format("no operation succeeds within {}, even without faults: {}; make the run longer, "
                  "or read the logs of {} run {}",
                  to_text(scenario.duration), reason, own_command(),
                  command_argument(scenario.file)));
}

// What a run without faults shows.
Json observe_calm_run(const Scenario& scenario) {
  RunOptions options;
  options.search_steps = 1;  // the verdict does not matter here
  hosted::PhaseObserver seen;
  if (subject_of(*scenario.format).has_phases) options.observers.push_back(&seen);
  const Outcome outcome = execute(scenario, FabricKind::loop, options);
  Instant first_write = Instant() + scenario.duration;
  for (const HistoryOperation& one : outcome.history) {
    if (one.outcome == HistoryOperation::Outcome::ok && !one.is("get") && !is_first_contents(one))
      first_write = std::min(first_write, one.returned);
  }
  Json points = Json::array();
  for (const auto& [node, times] : seen.crash_points) {
    for (const Instant at : times) points.push_back({node.value(), at.ns()});
  }
  return {{"from", to_text(start_of_service(scenario, outcome))},
          {"points", points},
          {"first_write", first_write.ns()},
          {"start_up", seen.start_up.ns()},
          {"early_calls", seen.calls_in_start_up},
          {"later_calls", seen.later_calls}};
}

bool has_any(const Json& scenario, std::initializer_list<const char*> places) {
  return std::ranges::any_of(
      places, [&](const char* place) { return scenario.contains(Json::json_pointer(place)); });
}

// Repeats the workload on one started cluster, if its start costs much and the workload can rest.
void add_rounds(Json& base, const Scenario& calm, const Json& seen) {
  const auto early = seen.at("early_calls").get<std::uint64_t>(),
             later = seen.at("later_calls").get<std::uint64_t>();
  const std::uint64_t rounds = std::min(most_rounds, 8 * early / (later + 1));
  if (early < calls_of_a_dear_start || rounds < 3 || calm.workload.clients == 0 ||
      has_any(base, {"/config/breaks", "/config/client/operations", "/expect/recovers_within",
                     "/expect/converges_within", "/fuzz/from", "/fuzz/until", "/workload/script",
                     "/workload/operations", "/workload/start", "/workload/stop"}))
    return;
  const Duration settle = parse_duration(base["config"].value("settle", "2 s")).value();
  const Duration rest = settle + seconds(4 + seen.at("start_up").get<std::int64_t>() / 500'000'000);
  Duration end = calm.duration;
  for (std::uint64_t round = 1; round < rounds; ++round, end = end + rest + calm.duration)
    base["config"]["breaks"].push_back({{"from", to_text(end)}, {"until", to_text(end + rest)}});
  base["duration"] = to_text(end);
}

}  // namespace

bool is_scenario_file(const std::string& path) {
  namespace fs = std::filesystem;
  if (!has_extension(path, ".json") || !fs::is_regular_file(path)) return false;
  if ((fs::status(path).permissions() & fs::perms::owner_exec) == fs::perms::none) return true;
  try {
    return Document::load(path).json().is_object();
  } catch (const ScenarioError&) {
    return false;  // a program of the step protocol may have any name
  }
}

std::string folder_of_findings(const CampaignPlan& plan) {
  if (!subject_of(plan).needs_scenario_file) return plan.protocol;
  return plan.protocol + "/" + std::filesystem::path(plan.programs).stem().string();
}

void find_start_of_service(CampaignPlan& plan) {
  const Subject& subject = subject_of(plan);
  Json& base = *plan.base;
  // Written limits and late starts count from the start of the machines.
  if (subject.has_phases &&
      !has_any(base, {"/config/times_from", "/fuzz/from", "/fuzz/until", "/down"}))
    base["config"]["times_from"] = "ready";
  // A value that --set fixes is not varied.
  for (const auto& [path, value] : plan.set_in_base) {
    for (const std::string key : {"keys", "clients", "rate"}) {
      if (base.contains("fuzz") && (path == "workload" || path == "workload." + key))
        base["fuzz"].erase(key);
    }
  }
  Json calm = ProgramScenarios(base, plan.programs).draw(1, plan.budget);
  calm["faults"] = with_only_late_starts(base)["faults"];
  if (base.contains("workload")) calm["workload"] = base["workload"];
  const Scenario scenario = read_generated(plan.programs, calm);
  const NotesInterrupts notes;
  WorkerPool pool([&](const std::string&) { return observe_calm_run(scenario).dump(); }, 1,
                  worker_limits(plan.patience, subject));
  pool.give(0, "");
  std::optional<WorkerAnswer> answer;
  while (!(answer = pool.take(std::chrono::milliseconds(200)))) {
    if (NotesInterrupts::came()) throw Interrupted();
  }
  // An error keeps its type only if it is thrown in this process.
  if (answer->kind == WorkerAnswer::Kind::failed) (void)observe_calm_run(scenario);
  if (answer->kind != WorkerAnswer::Kind::answered) return;  // the campaign reports that
  const Json seen = Json::parse(answer->text);
  if (subject.shows_system_calls &&
      std::ranges::count(plan.strategies.without, crash_point_strategy) == 0) {
    std::map<NodeId, std::vector<Instant>> times;
    for (const Json& point : seen.at("points"))
      times[NodeId(point[0].get<std::uint32_t>())].emplace_back(point[1].get<std::int64_t>());
    plan_crash_points(plan, std::move(calm), times,
                      Duration(seen.at("start_up").get<std::int64_t>()),
                      Instant(seen.at("first_write").get<std::int64_t>()));
  }
  if (subject.has_phases && plan.strategies.has(guided::Strategy::rounds))
    add_rounds(base, scenario, seen);
  if (!has_any(base, {"/fuzz/from"})) base["fuzz"]["from"] = seen.at("from");
  (void)ProgramScenarios(base, plan.programs).draw(1, plan.budget);  // refuses a round without room
}

WorkerLimits worker_limits(std::chrono::seconds patience, const Subject& subject) {
  WorkerLimits limits{.patience = patience, .time_limit = patience * slow_run_factor};
  if (subject.starts_processes) limits.memory.reset();
  return limits;
}

void complete_checks(const CampaignPlan& plan, CampaignResult& result) {
  const std::string name = "repeatability";
  if (result.checks.entries().contains(name)) return;  // the host prevents it
  if (plan.twice_percent == 0) return result.checks.waived(name, "--twice 0");
  if (result.twice > 0) return result.checks.judged(name);
  result.checks.skipped(name, "no seed finished two runs", "raise --twice or --patience");
}

Outcome execute_twice(const Scenario& scenario, const RunOptions& options,
                      std::string& difference) {
  const auto run = [&](OutputLog& log, RunOptions own) {
    own.observers.push_back(&log);
    return execute(scenario, FabricKind::loop, own);
  };
  OutputLog first_log, second_log;
  Outcome first = run(first_log, options);
  RunOptions unobserved = options;
  unobserved.observers.clear();
  const Outcome second = run(second_log, unobserved);
  if (first.digest == second.digest && first.verdict == second.verdict) return first;
  difference = first_differing_bytes(first_log.records(), second_log.records());
  if (difference.empty())
    difference = "both runs sent the same bytes, but their syncs, exits or results differ";
  return first;
}

}  // namespace lockstep::sim
