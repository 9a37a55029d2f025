#include "sim/program/fuzz/campaign.hpp"

#include <unistd.h>

#include <algorithm>
#include <cstdlib>
#include <map>

#include "core/base/random.hpp"
#include "sim/hosted/child/in_process.hpp"
#include "sim/program/common/interrupts.hpp"
#include "sim/program/common/worker_pool.hpp"
#include "sim/program/fuzz/code/code_coverage.hpp"
#include "sim/program/fuzz/corpus.hpp"
#include "sim/program/fuzz/crash_points.hpp"
#include "sim/program/fuzz/declared_conditions.hpp"
#include "sim/program/fuzz/generation.hpp"
#include "sim/program/fuzz/growth.hpp"
#include "sim/program/fuzz/programs.hpp"
#include "sim/program/fuzz/scheduler.hpp"
#include "sim/program/fuzz/shared_state_sample.hpp"
#include "sim/program/fuzz/strategies.hpp"
#include "sim/program/fuzz/subject.hpp"
#include "sim/program/fuzz/worker_messages.hpp"
#include "sim/program/run/execute.hpp"
#include "sim/scenario/parse.hpp"
#include "sim/scenario/read_draft.hpp"
#include "sim/world/registry.hpp"
#include "sim/world/run_remarks.hpp"

namespace lockstep::sim {
namespace {

using Clock = std::chrono::steady_clock;

constexpr char recipe_mark = 'r';  // the text of a scenario begins otherwise

// The same seeds whatever else is run. A campaign with few runs may have none of them.
bool is_run_twice(const CampaignPlan& plan, std::uint64_t seed) {
  if (seed == plan.first && has_few_runs(plan)) return plan.twice_percent > 0;
  return mix_seed(seed, 0x7477) % 100 < plan.twice_percent;
}

bool is_walk(const guided::Recipe& recipe) { return recipe.method == guided::Recipe::Method::walk; }

RunOptions options_of(const CampaignPlan& plan, bool tests_shared_state) {
  RunOptions options;
  // NeverSeen reads the history.
  options.keep_history = !subject_of(plan).shows_steps || !is_built_in(plan.protocol);
  options.search_steps = has_few_runs(plan) ? program_search_steps : campaign_search_steps;
  options.tests_shared_state = tests_shared_state;
  return options;
}

RunSummary summarise_walk(const CampaignPlan& plan, Generation& generation,
                          const guided::Recipe& recipe) {
  RunOptions options = options_of(plan, false);
  hosted::SeenEvents events(options);
  walk::Result walked = generation.perform_walk(recipe, options, false);
  guided::Feedback feedback{walked.outcome.steps};
  if (walked.scenario) {
    walked.walked = read_draft("seed-" + std::to_string(recipe.seed), *walked.scenario);
    walked.outcome = execute(walked.walked, FabricKind::loop, options);
    feedback.steps += walked.outcome.steps;
    if (walked.outcome.verdict != RunVerdict::pass)
      feedback.scenario = scenario_text(*walked.scenario);
  }
  RunSummary summary = summarise_run(walked.walked, std::move(walked.outcome), events);
  summary.feedback = std::move(feedback);
  summary.report = std::move(walked.report);
  return summary;
}

// The task is "+" or "-" for RunOptions::tests_shared_state, and then a recipe or a scenario.
RunSummary perform(const CampaignPlan& plan, Generation& generation, const std::string& task) {
  std::optional<Draft> generated;  // none for a stored scenario
  std::string name = "stored";
  bool is_observed = task.starts_with('-');  // a stored run, but not a stored finding
  std::optional<guided::Recipe> at_crash_point;
  std::optional<std::string> difference;  // set if this worker also does the second run
  if (task[1] == recipe_mark) {
    const guided::Recipe recipe = decode_recipe(std::string_view(task).substr(2));
    if (plan.dies == recipe.seed) std::abort();
    if (plan.hangs == recipe.seed) {
      for (;;) pause();
    }
    if (is_walk(recipe)) return summarise_walk(plan, generation, recipe);
    name = "seed-" + std::to_string(recipe.seed);
    try {
      generated = generation.draft(recipe);
    } catch (const ScenarioError& error) {
      if (plan.settings.overrides.empty()) throw;
      RunSummary misfit;
      misfit.end = misfit_end(error.what());
      return misfit;
    }
    if (is_for_crash_point(recipe)) at_crash_point = recipe;
    is_observed = recipe.method != guided::Recipe::Method::broad;
    if (subject_of(plan).starts_processes && is_run_twice(plan, recipe.seed)) difference.emplace();
  }
  Scenario scenario =
      generated ? read_draft(name, *generated) : parse_scenario(name, task.substr(1));
  scenario.expect.strict = false;  // strict mode applies to the sum of the runs
  RunOptions options = options_of(plan, task.starts_with('+'));
  std::optional<guided::Observer> observer;
  if (is_observed) options.observers.push_back(&observer.emplace(scenario));
  hosted::PhaseObserver phases;
  if (subject_of(plan).has_phases) options.observers.push_back(&phases);
  hosted::SeenEvents events(options);
  Outcome outcome = difference ? execute_twice(scenario, options, *difference)
                               : execute(scenario, FabricKind::loop, options);
  guided::Feedback feedback{outcome.steps};
  if (observer) feedback.observation = observer->observation();
  if (observer && outcome.verdict == RunVerdict::pass)
    feedback.scenario = generated ? scenario_text(*generated) : task.substr(1);
  RunSummary summary = summarise_run(scenario, std::move(outcome), events);
  declare_conditions(phases.conditions, summary.seen);
  summary.feedback = std::move(feedback);
  if (at_crash_point) summary.report = crash_point_report(*at_crash_point, phases);
  summary.difference = std::move(difference);
  return summary;
}

std::string answer_task(const CampaignPlan& plan, Generation& generation, const std::string& task) {
  if (plan.code_coverage != nullptr) plan.code_coverage->enter_worker();
  std::string answer = encode_summary(perform(plan, generation, task));
  if (plan.code_coverage != nullptr) plan.code_coverage->save();
  return answer;
}

// A run whose worker has not answered has only an end.
RunSummary summary_in(const WorkerAnswer& answer) {
  RunSummary summary;
  switch (answer.kind) {
    case WorkerAnswer::Kind::answered: return decode_summary(answer.text);
    case WorkerAnswer::Kind::failed: summary.end = failed_end(answer.text); break;
    case WorkerAnswer::Kind::died: summary.end = died_end(answer.signal); break;
    case WorkerAnswer::Kind::hung: summary.end = answer.progressing ? timed_out_end() : hung_end();
  }
  return summary;
}

bool is_answered(const WorkerAnswer& answer) { return answer.kind == WorkerAnswer::Kind::answered; }

RunEnd differing_end(bool finished) {
  return {RunEnd::Kind::differs, "digest",
          finished ? "a second run produced a different digest" : "a second run did not finish",
          "digest"};
}

// Empty if the run cannot be continued.
std::vector<std::uint64_t> states_reached(const guided::Feedback& feedback) {
  std::vector<std::uint64_t> states;
  if (!feedback.can_be_continued()) return states;
  for (const auto& [state, moment] : feedback.observation.situations) states.push_back(state);
  return states;
}

WorkerPool::Host host_of(const CampaignPlan& plan) {
  auto launch = child::find_launch(protocol_named(plan.protocol).format.program);
  if (!launch) return {};
  if (plan.code_coverage != nullptr) {
    for (const std::string& one : plan.code_coverage->variables())
      launch->environment.push_back(one);
    launch->break_even = Duration(INT64_MAX);  // an interpreter that is given up cannot save
  }
  return std::bind_front(child::work_within_interpreter, *launch);
}

class Campaign {
 public:
  Campaign(const CampaignPlan& plan, const CampaignEvents& events)
      : plan_(plan),
        events_(events),
        result_(plan.protocol),
        pool_([this](const std::string& task) { return answer_task(plan_, generation_, task); },
              plan.jobs, worker_limits(plan.patience, subject_of(plan)), host_of(plan)),
        next_(plan.first) {}

  guided::Recipe next_recipe() { return scheduler_.next(next_++); }

  // Returns false if it was interrupted.
  bool replay_corpus() {
    if (plan_.corpus == nullptr) return true;
    replay_findings();
    if (result_.findings < plan_.most_findings) replay_runs();
    seeds_start_ = Clock::now();
    result_.wall_seconds = seconds_since_start();
    result_.interrupted = NotesInterrupts::came();
    return !result_.interrupted;
  }

  // REQUIRES: replay_corpus() was called.
  CampaignResult run() {
    const bool has_seeds = plan_.part != CampaignPlan::Part::replays;
    const bool is_dear = has_few_runs(plan_);  // so no run waits in a queue
    const std::size_t wanted = is_dear ? plan_.jobs : pool_.wanted();
    while (has_seeds && !result_.interrupted) {
      const std::size_t queued = is_dear ? wanted : std::max(wanted, short_runs_ahead());
      while (pool_.open() < queued && scheduler_.ready() && more()) give(first_run(next_recipe()));
      if (pool_.open() == 0) break;
      if (const auto answer = next_answer())
        scheduler_.learns() || plan_.corpus || is_dear ? take_in_order(*answer) : take(*answer);
      result_.interrupted = NotesInterrupts::came();
      result_.wall_seconds = seconds_since_start();
      if (result_.interrupted || (is_dear && result_.findings >= plan_.most_findings)) break;
      if (events_.tick) events_.tick(result_);
    }
    if (has_seeds && subject_of(plan_).shows_steps) list_liveness();
    result_.strict = plan_.strict;
    return std::move(result_);
  }

 private:
  struct Run {
    guided::Recipe recipe;
    std::optional<std::uint64_t> digest;  // of its first time, when this is its second
    bool tests_shared_state;
  };

  // GNU Parallel, Slurm and CI systems stop a job with a signal to each of its processes, in any
  // order. A run that dies of that signal is no finding.
  std::optional<WorkerAnswer> next_answer() {
    std::optional<WorkerAnswer> answer = pool_.take(std::chrono::milliseconds(200));
    if (answer && answer->signal == SIGTERM && !NotesInterrupts::came())
      sleep(1);  // our own signal ends the sleep
    if (NotesInterrupts::came()) answer.reset();
    return answer;
  }

  // Passes the answers to `take` in the order of the tasks. Stops at an interruption.
  void run_in_order(const std::vector<std::string>& tasks,
                    const std::function<void(std::size_t, const WorkerAnswer&)>& take) {
    std::map<std::uint64_t, WorkerAnswer> answers;
    for (std::size_t given = 0, taken = 0; taken < tasks.size() && !NotesInterrupts::came();) {
      for (; given < tasks.size() && pool_.open() < pool_.wanted(); ++given)
        pool_.give(given, tasks[given]);
      if (const auto answer = next_answer()) answers.emplace(answer->number, *answer);
      for (; answers.contains(taken); answers.erase(taken++)) take(taken, answers.at(taken));
    }
  }

  // A finding that passes runs a second time, because its digests may be what differed.
  void replay_findings() {
    std::vector<std::string> tasks, second_tasks;
    const std::vector<CorpusEntry>& findings = plan_.corpus->findings();
    for (const CorpusEntry& finding : findings) tasks.push_back("+" + finding.scenario.dump());
    std::vector<std::pair<const CorpusEntry*, std::uint64_t>> passed;  // with their digests
    run_in_order(tasks, [&](std::size_t i, const WorkerAnswer& answer) {
      const RunSummary summary = summary_in(answer);
      const RunEnd& end = summary.end;
      take_replay(findings[i], answer, summary);
      if (end.kind != RunEnd::Kind::passed) return plan_.corpus->replayed_finding(findings[i], end);
      passed.emplace_back(&findings[i], summary.digest);
      second_tasks.push_back(tasks[i]);
    });
    run_in_order(second_tasks, [&](std::size_t i, const WorkerAnswer& answer) {
      const auto& [finding, digest] = passed[i];
      result_.timed_out += answer.progressing ? 1 : 0;
      const bool same =
          answer.progressing || (is_answered(answer) && summary_in(answer).digest == digest);
      const RunEnd end = same ? RunEnd() : differing_end(is_answered(answer));
      plan_.corpus->replayed_finding(*finding, end);
      if (!same) report(*finding, end);
    });
  }

  void replay_runs() {
    std::vector<std::string> tasks;
    const std::vector<CorpusEntry>& runs = plan_.corpus->runs();
    for (const CorpusEntry& run : runs) tasks.push_back("-" + run.scenario.dump());
    run_in_order(tasks, [&](std::size_t i, const WorkerAnswer& answer) {
      const RunSummary summary = summary_in(answer);
      if (plan_.part != CampaignPlan::Part::seeds) take_replay(runs[i], answer, summary);
      const guided::Feedback& feedback = summary.feedback;
      plan_.corpus->replayed_run(runs[i], states_reached(feedback));
      if (feedback.can_be_continued()) scheduler_.resume(runs[i].pace, feedback);
    });
  }

  void take_replay(const CorpusEntry& entry, const WorkerAnswer& answer,
                   const RunSummary& summary) {
    result_.timed_out += answer.progressing ? 1 : 0;
    ++result_.replays;
    add(answer, summary, 0);
    if (summary.end.finding()) report(entry, summary.end);
  }

  Run first_run(const guided::Recipe& recipe) {
    const auto text = [&]() -> std::string {
      try {
        return scenario_text(generation_.draft(recipe));
      } catch (const ScenarioError&) {  // the run will report the same error
        return {};
      }
    };
    return {recipe, std::nullopt, !is_walk(recipe) && shared_state_.includes(recipe.seed, text)};
  }

  // A campaign chooses the deadlines itself, so its remedy differs from that of a run.
  void list_liveness() {
    const Protocol& protocol = protocol_named(plan_.protocol);
    const Json never_seen = result_.never_seen.json(protocol);
    for (const Json& name : never_seen.at("liveness")) {
      const auto rule = name.get<std::string>();
      if (std::ranges::count(plan_.settings.ignored, rule) > 0) {
        result_.checks.waived(rule, "expect.ignore");
      } else if (plan_.budget == Budget::none) {
        result_.checks.waived(rule, "--budget none");
      } else if (plan_.strategies.only_walks && !protocol.format.definition) {
        result_.checks.skipped(rule, "walks of a built-in protocol check only safety",
                               "also run a campaign without --walks");
      } else if (!result_.checks.is_judged(rule)) {
        result_.checks.skipped(rule, "liveness was never required",
                               "check recovers_within and latency in the protocol's fuzzing "
                               "declaration, or try more seeds");
      }
    }
    explain_undeclared_recovery(protocol.format, result_.checks);
  }

  [[nodiscard]] double seconds_since_start() const {
    return std::chrono::duration<double>(Clock::now() - start_).count();
  }
  // The runs of about 10 ms, so that short ones reach the workers in batches. Only a campaign that
  // takes its answers in order has the same result with any length of this queue.
  [[nodiscard]] std::size_t short_runs_ahead() const {
    if (!scheduler_.learns() || result_.runs == 0) return 0;
    const double share = std::min(0.01 / result_.wall_seconds, 1.0 / 8);
    const auto runs = static_cast<std::size_t>(static_cast<double>(result_.runs) * share);
    return std::min(runs, std::size_t{64} * plan_.jobs);
  }
  [[nodiscard]] bool more() {
    ended_ = ended_ || result_.findings >= plan_.most_findings ||
             (plan_.time && Clock::now() - seeds_start_ >= *plan_.time) ||
             (result_.last_seed && *result_.last_seed == plan_.last);
    if (!ended_) result_.last_seed = next_;
    return !ended_;
  }
  void give(const Run& run) {
    runs_.emplace(++numbers_, run);
    const std::string marks{run.tests_shared_state ? '+' : '-', recipe_mark};
    pool_.give(numbers_, marks + encode_recipe(run.recipe));
  }
  void report(const guided::Recipe& recipe, RunEnd end, const std::string& scenario = {}) {
    ++result_.findings;
    if (!events_.found) return;
    events_.found({recipe.seed, std::move(end), seconds_since_start(), recipe,
                   scenario.empty() ? Json() : Json::parse(scenario)});
  }
  void report(const CorpusEntry& entry, const RunEnd& end) {
    ++result_.findings;
    const auto seed = entry.scenario.value("seed", std::uint64_t{1});
    if (events_.found)
      events_.found({seed, end, seconds_since_start(), {}, entry.scenario, entry.file});
  }

  // Takes first runs in the order of their seeds, and none after the last wanted finding.
  void take_in_order(const WorkerAnswer& answer) {
    const Run& run = runs_.at(answer.number);
    if (run.digest) return take(answer);
    early_.emplace(run.recipe.seed, answer);
    while (result_.findings < plan_.most_findings) {
      const auto due = early_.extract(plan_.first + result_.runs);
      if (due.empty()) return;
      take(due.mapped());
    }
    result_.last_seed = plan_.first + result_.runs - 1;
  }

  void take(const WorkerAnswer& answer) {
    const Run run = std::move(runs_.at(answer.number));
    runs_.erase(answer.number);
    const bool answered = is_answered(answer);
    const RunSummary summary = summary_in(answer);
    const RunEnd& end = summary.end;
    result_.timed_out += answer.progressing ? 1 : 0;
    if (run.digest && answer.progressing) return;
    if (run.digest) {
      const bool is_same = answered && summary.digest == *run.digest;
      return count_second(run, is_same, differing_end(answered));
    }
    ++result_.runs;
    add(answer, summary, run.recipe.seed - plan_.first + 1);
    const guided::Feedback& feedback = summary.feedback;
    const Json& learnt = summary.report;
    if (is_for_crash_point(run.recipe) && !learnt.is_null())
      result_.points_in_recoveries += learnt.at("points").get<std::uint64_t>();
    if (keeps_runs_ && !is_walk(run.recipe))
      plan_.corpus->offer({feedback.scenario, run.recipe.pace, states_reached(feedback)});
    ++result_.strategy_runs[scheduler_.add({run.recipe, feedback, learnt})];
    if (end.kind == RunEnd::Kind::undecided) {
      ++result_.undecided;
      if (!result_.first_undecided) {
        result_.first_undecided = run.recipe.seed;
        result_.undecided_text = end.text;
      }
    }
    if (end.finding()) report(run.recipe, end, is_walk(run.recipe) ? feedback.scenario : "");
    if (!answered || !is_run_twice(plan_, run.recipe.seed)) return;
    if (!summary.difference) return give({run.recipe, summary.digest, run.tests_shared_state});
    const std::string& difference = *summary.difference;
    count_second(run, difference.empty(), {RunEnd::Kind::differs, "digest", difference, "digest"});
  }

  void count_second(const Run& run, bool is_same, RunEnd otherwise) {
    ++result_.twice;
    if (is_same) return;
    ++result_.differed;
    report(run.recipe, std::move(otherwise));
  }

  void add(const WorkerAnswer& answer, const RunSummary& summary, std::uint64_t run) {
    result_.lost_runs += is_answered(answer) ? 0 : 1;
    if (!is_answered(answer)) return;
    result_.growth->add_run(run, summary);
    result_.simulated_seconds += static_cast<double>(summary.ended.ns()) / 1e9;
    result_.messages += static_cast<double>(summary.delivered);
    result_.steps += static_cast<double>(summary.steps);
    result_.judged += summary.judged;
    for (const auto& [name, entry] : summary.checks) result_.checks.add(name, entry);
    result_.never_seen.add_run(summary.seen);
    result_.add_remarks(Remarks::from_entries(summary.remarks));
    result_.coverage.add(summary.struck, summary.signs);
  }

  const CampaignPlan& plan_;
  const CampaignEvents& events_;
  CampaignResult result_;
  Generation generation_{plan_};  // each worker has a copy
  NotesInterrupts notes_;
  WorkerPool pool_;
  Clock::time_point start_ = Clock::now(), seeds_start_ = start_;
  std::uint64_t next_;
  std::uint64_t numbers_ = 0;
  bool ended_ = false;
  std::map<std::uint64_t, Run> runs_;  // by number, those that are open
  SharedStateSample shared_state_{protocol_named(plan_.protocol).format};
  StrategyScheduler scheduler_{all_strategies(plan_)};
  const bool keeps_runs_ = plan_.corpus != nullptr && has_dense_runs(plan_);
  std::map<std::uint64_t, WorkerAnswer> early_;  // by seed, waiting for those of lower seeds
};

}  // namespace

CampaignResult::CampaignResult(const std::string& protocol)
    : coverage(protocol), growth(std::make_shared<Growth>()) {}

void CampaignResult::add_remarks(const Remarks& more) {
  remarks += more;
  if (warnings.size() >= campaign_warnings) return;
  for (std::string& text : texts_of(more, Severity::warning)) {
    if (warnings.size() < campaign_warnings) warnings.insert(std::move(text));
  }
}

Json last_scenario(const CampaignPlan& plan) {
  if (!is_guided(plan)) return drawn_scenario(plan, plan.last);
  CampaignPlan earlier = plan;
  earlier.last = plan.last - 1;
  earlier.time.reset();
  earlier.most_findings = UINT64_MAX;
  earlier.twice_percent = 0;
  const CampaignEvents no_events;
  Campaign campaign(earlier, no_events);
  if (!campaign.replay_corpus()) return nullptr;
  if (plan.first < plan.last && campaign.run().interrupted) return nullptr;
  return scenario_of(plan, campaign.next_recipe());
}

CampaignResult run_campaign(const CampaignPlan& plan, const CampaignEvents& events) {
  Campaign campaign(plan, events);
  campaign.replay_corpus();
  return campaign.run();
}

}  // namespace lockstep::sim
