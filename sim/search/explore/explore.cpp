#include "sim/search/explore/explore.hpp"

#include <algorithm>
#include <chrono>
#include <thread>

#include "sim/base/file_extension.hpp"
#include "sim/hosted/machine.hpp"
#include "sim/hosted/service/checker.hpp"
#include "sim/scenario/document.hpp"
#include "sim/scenario/formats.hpp"
#include "sim/scenario/ignored_rules.hpp"
#include "sim/scenario/promised_models.hpp"
#include "sim/search/explore/cycles.hpp"
#include "sim/search/explore/fresh_process.hpp"
#include "sim/search/explore/repetition.hpp"
#include "sim/search/explore/replay.hpp"
#include "sim/search/explore/schedule.hpp"
#include "sim/search/explore/search.hpp"
#include "sim/search/explore/traitors.hpp"
#include "sim/search/explore/verdict.hpp"

namespace lockstep::sim::explore {
namespace {

// How much is repeated before a search counts as complete.
struct Effort {
  std::uint32_t steps, processes, moves;
  bool in_a_later_second = false;  // reveals a clock that counts whole seconds
  std::uint32_t uncopied_steps = 0;
};

// Python's steps are slow, but its library inspects them closely. Other programs are opaque.
Effort effort_for(const Scenario& scenario) {
  const std::string program = scenario.format->program;
  if (program.empty())
    return {.steps = 2000, .processes = 4, .moves = 200, .uncopied_steps = 20'000};
  if (has_extension(program, ".py")) return {.steps = 100, .processes = 1, .moves = 100};
  return {.steps = 2000,
          .processes = 8,
          .moves = 200,
          .in_a_later_second = true,
          .uncopied_steps = 2000};
}

Counts sum_of(const Counts& a, const Counts& b) {
  return {a.states + b.states, a.transitions + b.transitions, a.expanded + b.expanded,
          a.ends + b.ends, std::max(a.depth, b.depth)};
}

// Keeps the shortest path for each name.
void add_findings(std::vector<Finding> found, const hosted::Choices& at_start,
                  std::vector<Finding>& all) {
  for (Finding& finding : found) {
    if (!at_start.empty()) finding.schedule.insert(finding.schedule.begin(), start_line(at_start));
    const auto known = std::find_if(all.begin(), all.end(),
                                    [&](const Finding& one) { return one.name == finding.name; });
    if (known == all.end()) {
      all.push_back(std::move(finding));
    } else if (finding.schedule.size() < known->schedule.size()) {
      *known = std::move(finding);
    }
  }
}

void describe_model(const Model& model, Report& report) {
  report.node_states += model.nodes.state_count();
  report.machine_steps += model.nodes.step_count();
  report.checker_states += model.checkers->size();
  report.witnesses.insert(model.checkers->witnesses().begin(), model.checkers->witnesses().end());
  report.random_use = std::max(report.random_use, model.nodes.random_use());
  report.signs += model.checkers->signs();
  report.rules = model.checkers->rules();
  report.unchecked = model.checkers->unchecked();
  if (const auto chosen = promised_models(model.scenario); !chosen.empty()) {
    const auto declared = promised_models(*hosted::service_of(*model.scenario.format));
    std::erase_if(report.unchecked, [&](const std::string& rule) {
      const auto is_of = [&](const auto& models) {
        return std::ranges::count(models, rule, &hosted::ConsistencyModel::rule) > 0;
      };
      return !is_of(chosen) && (is_of(declared) || rule == hosted::linearizability_rule);
    });
  }
  if (!liveness_rules(model.scenario, report.rules).empty()) {
    std::set<std::string>& bounds = report.cycles.cut_by;
    if (has_exhausted_timer(model.nodes)) bounds.insert("timers");
    if (report.cuts.counts[Cuts::max_term] > 0) bounds.insert("max_term");
    if (report.cuts.counts[Cuts::max_in_flight] > 0) bounds.insert("max_in_flight");
    if (report.cuts.counts[Cuts::max_depth] > 0) bounds.insert("max_depth");
  }
  for (Id id = 0; id < model.nodes.input_count(); ++id) {
    const Input& input = model.nodes.input(id);
    if (input.kind == Input::Kind::timer) report.timers.insert(input.name);
    report.signs.add("messages_delivered", input.kind == Input::Kind::message);
  }
}

// Runs one search for each combination of the choices that the nodes make when they start.
class Searches {
 public:
  Searches(const Scenario& scenario, const Options& options)
      : scenario_(scenario),
        plan_(plan_of(scenario)),
        options_(options),
        effort_(effort_for(scenario)) {
    for (std::uint32_t i = 0; i < effort_.processes; ++i)
      fresh_.emplace_back(scenario, i, effort_.moves);
  }

  Report run() {
    const bool start_is_fixed = plan_.schedule && !plan_.schedule->empty();
    std::optional<hosted::Choices> script = start_choices(plan_);
    do {
      hosted::ChoiceScope scope(script);
      visit_start(scenario_, [&](DirectedWorld& world) { search_from(world, scope.taken()); });
      report_.random_use = std::max(report_.random_use, scope.random_use());
      script = scope.next();
    } while (script && !start_is_fixed && (report_.violations.empty() || options_.keep_going) &&
             !is_stopped());
    return std::move(report_);
  }
  [[nodiscard]] const std::set<std::string>& warnings() const { return warnings_; }

 private:
  bool is_stopped() {
    if (report_.stopped.empty() && options_.poll) report_.stopped = options_.poll(report_.counts);
    return !report_.stopped.empty();
  }

  void search_from(DirectedWorld& world, const hosted::Choices& at_start) {
    const auto began = std::chrono::system_clock::now();
    limit_choices(scenario_, start_line({}), at_start, ++starts_);
    if (const std::string obstacle = start_obstacle(plan_, at_start); !obstacle.empty())
      refuse(scenario_, "schedule", obstacle + "; remove the schedule");
    const auto& allowed = scenario_.expect.may_violate;
    for (const Violation& early : world.violations()) {
      if (std::find(allowed.begin(), allowed.end(), early.rule) == allowed.end())
        return add_findings({{early.rule, early.text, {}}}, at_start, report_.violations);
    }
    Model model(scenario_, world);
    model.checkers.emplace(scenario_, world, model.nodes, model.initial.nodes);
    add(search_after_schedule(model), at_start);
    describe_model(model, report_);
    for (std::string& warning : world.warnings()) warnings_.insert(std::move(warning));
    if (report_.verdict() != Report::Verdict::complete) return;
    report_.decided = report_.decided || saw_decision(scenario_, world, model.nodes);
    if (effort_.in_a_later_second && starts_ == 1)
      std::this_thread::sleep_until(std::chrono::ceil<std::chrono::seconds>(began));
    try {
      require_determinism(model, world);
    } catch (const hosted::MachineFailed& failed) {
      report_.stopped = std::string("while steps were repeated, the program ") + failed.what();
    } catch (const std::bad_alloc&) {
      report_.stopped = "out of memory";
    }
  }

  Report search_after_schedule(Model& model) const {
    const Followed prefix = follow_schedule(model);
    if (!prefix.obstacle.empty())
      refuse(scenario_, "schedule", prefix.obstacle + "; remove this step and the later ones");
    Report part;
    for (const Violation& early : prefix.violations)
      part.violations.push_back({early.rule, early.text, schedule_of(model, prefix.moves)});
    Options options = options_;
    if (options.poll)
      options.poll = [this](const Counts& own) {
        return options_.poll(sum_of(report_.counts, own));
      };
    if (prefix.violations.empty())
      search(model, with_fresh_bounds(model, prefix.state), prefix.moves, options, part);
    return part;
  }

  void add(Report part, const hosted::Choices& at_start) {
    report_.stopped = part.stopped;
    report_.counts = sum_of(report_.counts, part.counts);
    for (std::size_t i = 0; i < part.cuts.counts.size(); ++i)
      report_.cuts.counts[i] += part.cuts.counts[i];
    report_.cycles.states += part.cycles.states;
    report_.cycles.cut_by.merge(part.cycles.cut_by);
    report_.cycles.unsteady.merge(part.cycles.unsteady);
    add_findings(std::move(part.violations), at_start, report_.violations);
    add_findings(std::move(part.goals), at_start, report_.goals);
  }

  void require_determinism(Model& model, DirectedWorld& world) {
    const auto stopped = [this] { return is_stopped(); };
    (void)world.checker();  // a program inspects itself on `fork`, and can name the cause
    repeat_steps(model.nodes, starts_ == 1 ? effort_.steps : 0, stopped);
    if (starts_ > 1) return;
    report_.random_use = std::max(report_.random_use, repeat_starts(model, world));
    for (; !fresh_.empty(); fresh_.pop_front()) fresh_.front().compare(world, stopped);
    if (!scenario_.format->definition) return;
    std::string caveat = repeat_without_copies(model, world, effort_.uncopied_steps, stopped);
    if (!caveat.empty()) warnings_.insert(std::move(caveat));
  }

  const Scenario& scenario_;
  const Exploration& plan_;
  const Options& options_;
  const Effort effort_;
  std::deque<FreshProcess> fresh_;
  std::size_t starts_ = 0;
  Report report_;
  std::set<std::string> warnings_;
};

// Takes the text of the violation from the replay.
bool is_repeated(const Scenario& scenario, Finding& finding) {
  const auto plan = std::make_shared<Exploration>(plan_of(scenario));
  plan->schedule = finding.schedule;
  Scenario scheduled = scenario;
  scheduled.exploration = plan;
  for (const Violation& violation : run_schedule(scheduled).violations) {
    if (violation.rule != finding.name) continue;
    finding.text = violation.text;
    return true;
  }
  return false;
}

void confirm_violations(const Scenario& scenario, Report& report) {
  for (Finding& finding : std::exchange(report.violations, {})) {
    if (is_repeated(scenario, finding)) {
      report.violations.push_back(std::move(finding));
    } else if (report.stopped.empty()) {
      report.stopped = "a replay did not repeat the violation of " + in_quotes(finding.name) +
                       " (" + finding.text + "); look for a use of time or of global variables";
    }
  }
}

void list_unreached(const Exploration& plan, Report& report) {
  for (const Exploration::Goal& goal : plan.goals) {
    const auto is_it = [&](const Finding& reached) { return reached.name == goal.name; };
    if (std::none_of(report.goals.begin(), report.goals.end(), is_it))
      report.unreached.push_back(goal.name);
  }
  for (const std::string& witness : plan.sometimes) {
    if (!report.witnesses.contains(witness)) report.unreached.push_back(witness);
  }
  for (const auto& [name, firings] : plan.timers) {
    if (firings > 0 && !report.timers.contains(name))
      report.unreached.push_back("a timer named " + in_quotes(name));
  }
  if (plan.check_end && report.counts.ends == 0 && report.cycles.states == 0)
    report.unreached.emplace_back("an end state");
}

Report search_and_judge(const Scenario& given, const Options& options) {
  if (options.depth_first && plan_of(given).max_depth != Exploration::unlimited)
    refuse(given, "explore.max_depth",
           "a depth-first search would miss states within this bound; search breadth first");
  Scenario scenario = given;
  scenario.expect = {};  // it describes a whole run
  scenario.expect.consistency = given.expect.consistency;
  scenario.expect.may_violate = given.expect.may_violate;
  for (const std::string& rule : ignored_rules(given)) scenario.expect.may_violate.push_back(rule);
  Searches searches(scenario, options);
  Report report = searches.run();
  confirm_violations(scenario, report);
  list_unreached(plan_of(scenario), report);
  scenario.expect.strict = given.expect.strict;
  if (!report.witnesses.contains(hosted::result_checked) && given.expect.linearizable == false)
    scenario.expect.linearizable = false;
  if (report.verdict() == Report::Verdict::complete) {
    qualify_verdict(scenario, report);
  } else {
    list_checks(scenario, report);
  }
  if (report.verdict() == Report::Verdict::complete)
    report.caveats.insert(report.caveats.end(), searches.warnings().begin(),
                          searches.warnings().end());
  return report;
}

}  // namespace

Report explore(const Scenario& scenario, const Options& options) {
  try {
    return search_and_judge(scenario, options);
  } catch (const BatchFailed&) {  // the second search reports the failure, with the path to it
    Options singly = options;
    singly.batches_checks = false;
    return search_and_judge(scenario, singly);
  }
}

}  // namespace lockstep::sim::explore
