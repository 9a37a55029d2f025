#include "sim/hosted/maelstrom/protocol.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cmath>
#include <filesystem>

#include "sim/check/judging/judge.hpp"
#include "sim/hosted/definition.hpp"
#include "sim/hosted/maelstrom/judged.hpp"
#include "sim/hosted/maelstrom/node.hpp"
#include "sim/hosted/maelstrom/watched_fabric.hpp"
#include "sim/hosted/simulation.hpp"
#include "sim/scenario/hosted_rules.hpp"
#include "sim/scenario/moved_files.hpp"
#include "sim/scenario/promised_models.hpp"
#include "sim/scenario/read_files.hpp"
#include "sim/world/ending.hpp"
#include "sim/world/model_checks.hpp"
#include "sim/world/run_remarks.hpp"
#include "sim/world/verdict.hpp"

namespace lockstep::sim::maelstrom {

namespace {

constexpr RemarkKind incomplete_workload_check{"incomplete_workload_check", Severity::note};
constexpr RemarkKind weak_workload{"weak_workload"};
constexpr RemarkKind timing_caveat{"timing_caveat", Severity::note};
constexpr RemarkKind unanswered_message{"unanswered_message", Severity::note};
constexpr RemarkKind untried_thread_orders{"untried_thread_orders", Severity::note};

hosted::Description maelstrom_description() {
  hosted::Description description{.name = "maelstrom"};
  for (const RuleSpec& rule : maelstrom_rule_table())
    description.invariants.emplace_back(rule.name);
  description.metrics = {
      {"server_messages", "Messages among nodes and services"},
      {"messages_per_op", "`server_messages` divided by the number of client requests"},
      {"stable_latency_p50_ms",
       "Median time from an element's acknowledgement to the start of the last read that lacked "
       "it"},
      {"stable_latency_p95_ms", "95th percentile of the stable latency"},
      {"stable_latency_p99_ms", "99th percentile of the stable latency"},
      {"stable_latency_max_ms", "Longest stable latency"}};
  for (const FigureSpec& figure : client_figures())
    description.metrics.emplace_back(figure.name, figure.meaning);
  return description;
}

class TestSession final : public hosted::Session {
 public:
  explicit TestSession(Testbed& testbed) : testbed_(testbed) {}

  std::unique_ptr<hosted::Machine> make(const hosted::MachineOptions& options) override {
    return std::make_unique<ProgramNode>(testbed_, options.node, options.seed);
  }

  void finished(Instant, const hosted::ClusterView&) override {
    testbed_.judge();
    violations = testbed_.findings.violations;
    weigh_evidence();
    for (const Rpc& rpc : testbed_.clients.history())
      history_.push_back(history_operation(rpc, history_.size()));
    for (const auto& [name, meaning] : maelstrom_description().metrics)
      metrics.emplace_back(name, std::nan(""));  // unless a later entry has a value
    metrics.insert(metrics.end(), testbed_.findings.metrics.begin(),
                   testbed_.findings.metrics.end());
    sim::Workload load;
    load.attempt_timeout = testbed_.settings.timeout.value();
    Outcome of_clients;
    add_client_figures(load, history_, testbed_.now, std::nullopt, of_clients);
    metrics.insert(metrics.end(), of_clients.figures.begin(), of_clients.figures.end());
    for (std::string& name : of_clients.lower_bounds) open_metrics.push_back({std::move(name)});
  }

  void amend(Outcome& outcome) override {
    outcome.history = std::move(history_);
    outcome.ended = testbed_.now;
    for (const std::string& note : testbed_.findings.notes)
      add_by_text(incomplete_workload_check, note, outcome.remarks);
    for (const std::string& warning : testbed_.findings.warnings)
      add_by_text(weak_workload, warning, outcome.remarks);
    const std::vector<std::string>& doubts = testbed_.findings.doubts;
    list_workload_check(outcome.checks);
    if (outcome.verdict != RunVerdict::pass || !outcome.violations.empty() || doubts.empty())
      return;
    outcome.verdict = RunVerdict::undecided;
    outcome.reasons.insert(outcome.reasons.begin(), doubts.begin(), doubts.end());
  }

 private:
  // The protocol's rules are those of all workloads, so the list names the one workload instead.
  void list_workload_check(CheckList& checks) const {
    for (const std::string& rule : maelstrom_description().invariants) checks.remove(rule);
    const std::string name = "the workload " + testbed_.settings.workload;
    if (!testbed_.findings.notes.empty()) {
      checks.skipped("a part of the consistency model", "the check is incomplete",
                     "choose another model, or lower the rate");
    }
    if (!testbed_.findings.doubts.empty())
      return checks.skipped(name, "the history gave too little to judge", "see the other reasons");
    gap_ ? skip_check(name, *gap_, checks) : checks.judged(name);
  }

  void weigh_evidence() {
    auto judged = judged_history(testbed_.settings, testbed_.clients.history());
    if (!judged) return;
    for (const std::string& model : judged->models) {
      if (!gap_ && violations.empty()) gap_ = judging::gap_of(*judged, model);
    }
    judging::HistoryKeeper::offer(*std::move(judged));
  }

  Testbed& testbed_;
  std::vector<HistoryOperation> history_;
  std::optional<judging::EvidenceGap> gap_;
};

// The registered definition only reads scenarios. Each run has its own, with a testbed.
class TestDefinition final : public hosted::Definition {
 public:
  explicit TestDefinition(Testbed* testbed)
      : Definition(maelstrom_description()), testbed_(testbed) {}

  std::unique_ptr<hosted::Session> open(const hosted::SessionOptions&) const override {
    check(testbed_ != nullptr, "a Maelstrom program runs only in a test");
    return std::make_unique<TestSession>(*testbed_);
  }
  std::string read_config(Reader& config, std::uint32_t nodes) const override {
    (void)read_settings(config, nodes);
    return "{}";
  }

 private:
  Testbed* testbed_;
};

// Also refuses what depends on more than `config`.
Settings settings_of(const Scenario& scenario) {
  const auto refuse = [&](const char* path, const std::string& message) {
    throw ScenarioError(scenario.file, {}, path, message);
  };
  if (has_fault<Twins>(scenario) || has_fault<Traitor>(scenario))
    refuse("faults", "twins and traitor do not apply to Maelstrom programs; leave them out");
  if (!scenario.network.checksum)
    refuse("network.checksum", "Maelstrom programs expect intact messages; leave this key out");
  const Document document = Document::from_text(scenario.file, scenario.config);
  Reader config(document);
  Settings settings = read_settings(config, scenario.nodes);
  if (const auto models = models_in(scenario.expect.consistency); !models.empty()) {
    const std::vector<std::string> applicable = applicable_models(settings);
    if (applicable.empty())
      refuse("expect.consistency", "no model applies to " + settings.workload + "; leave it out");
    for (const std::string& model : models) {
      if (const auto why = judging::why_not_applicable(model, applicable); !why.empty())
        refuse("expect.consistency", why);
    }
    settings.consistency_models = models;
  }
  const Ratio rate = settings.rate.value_or(Ratio());
  if (std::max(scenario.duration.seconds(), 1.0) * rate.numerator / rate.denominator >
      most_requests) {
    refuse("config.rate", fmt::format("a test makes at most {} requests; lower the rate or the "
                                      "time limit",
                                      most_requests));
  }
  std::string& program = settings.command.arguments.front();
  program = found_from(program, scenario.file).value_or(program);
  if (const auto problem = program_problem(program)) refuse("config.bin", *problem);
  program = std::filesystem::absolute(program).lexically_normal().string();
  for (std::string& word : settings.command.arguments) {
    const auto file = is_explicitly_relative(word) ? found_from(word, scenario.file) : std::nullopt;
    if (file) word = std::filesystem::absolute(*file).lexically_normal().string();
  }
  return settings;
}

// `duration` is Maelstrom's time limit. Then all faults end, and the nodes get time to recover.
// A scenario cannot change that, so the shrinker cannot make a correct program fail.
Scenario with_final_phase(Scenario scenario, Duration timeout) {
  begin_final_phase(scenario);
  scenario.duration = scenario.duration + timeout * 2 + recovery_period + longest_final_reads;
  return scenario;
}

// Most steps in which a program wakes up do nothing but set the next timer.
bool is_idle_step(const TraceLine& line) {
  const auto* step = std::get_if<TracedStep>(&line);
  return step != nullptr && step->event == "timer_fired" && step->state.empty() &&
         std::all_of(step->effects.begin(), step->effects.end(),
                     [](const std::string& effect) { return effect.starts_with("set_timer"); });
}

// Why another run with the same seed may differ; empty if it will not.
std::string caveat(const Testbed& testbed, const std::optional<std::string>& obstacle) {
  if (testbed.settings.real_time) {
    return "the programs ran in real time, so this run cannot be repeated" +
           (obstacle ? " (" + *obstacle + ")" : "");
  }
  if (!testbed.repeatable && testbed.findings.violations.empty())
    return "a thread computed for over a second and was preempted, so this run may not repeat";
  if (!supervisor::can_fix_addresses())
    return "this host enforces random memory addresses, so this run may not repeat";
  return {};
}

std::string untried_races(std::uint64_t preemptions) {
  if (preemptions == 0)
    return "the program has threads, but none was preempted, so races inside a node were not "
           "tried; see --preempt";
  return fmt::format(
      "threads were preempted at {} of their system calls; races inside a node were not tried "
      "between system calls",
      preemptions);
}

Outcome run_test(const Scenario& scenario, Fabric& fabric, const RunOptions& options) {
  if (options.real != nullptr || options.encoded != nullptr || options.replay != nullptr) {
    throw ScenarioError(scenario.file, {}, "protocol",
                        "Maelstrom programs run only on the simulated network; leave out --on");
  }
  Settings settings = settings_of(scenario);
  const auto obstacle = settings.real_time ? std::nullopt : supervisor::virtual_time_obstacle();
  if (obstacle) settings.real_time = true;
  Testbed testbed(scenario, std::move(settings));

  ProtocolFormat format = *scenario.format;
  format.definition = std::make_shared<TestDefinition>(&testbed);
  Scenario extended = with_final_phase(scenario, *testbed.settings.timeout);
  extended.format = &format;
  RunOptions filtered = options;
  if (options.listener) {
    filtered.listener = [&](TraceLine&& line) {
      if (!is_idle_step(line)) options.listener(std::move(line));
    };
  }
  WatchedFabric watched(fabric, testbed);
  Outcome outcome = hosted::simulate(extended, watched, filtered);
  if (testbed.settings.real_time) outcome.digest = 0;
  if (const std::string text = caveat(testbed, obstacle); !text.empty())
    outcome.remarks.add(timing_caveat, text);
  if (const auto& message = testbed.unanswered) {
    outcome.remarks.add(
        unanswered_message,
        fmt::format("{} did not answer {} from {}, because it has no request of that type",
                    message->dest, excerpt(message->body), message->src));
  }
  if (testbed.has_threads && outcome.verdict != RunVerdict::violated)
    outcome.remarks.add(untried_thread_orders, untried_races(testbed.preemptions));
  return outcome;
}

}  // namespace

Protocol maelstrom_protocol() {
  Protocol protocol = hosted::protocol_of(std::make_shared<TestDefinition>(nullptr));
  protocol.run = run_test;
  // Without factories, requests for real nodes and replays reach run_test, which refuses them.
  protocol.make_machine = nullptr;
  protocol.make_replay = nullptr;
  protocol.attacks.reset();  // the fuzzer cannot generate a program
  return protocol;
}

}  // namespace lockstep::sim::maelstrom
