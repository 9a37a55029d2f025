#include "sim/hosted/isolation/shared_state_check.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <stdexcept>
#include <utility>

#include "core/wire/codec.hpp"
#include "sim/base/debugger.hpp"
#include "sim/hosted/isolation/comparison.hpp"
#include "sim/hosted/worker_process.hpp"
#include "sim/scenario/exploration.hpp"
#include "sim/scenario/formats.hpp"
#include "sim/scenario/ignored_rules.hpp"
#include "sim/world/registry.hpp"

namespace lockstep::hosted {
namespace {

constexpr sim::RemarkKind shared_state_suspected{"shared_state_suspected"};
constexpr sim::RemarkKind shared_state_partly_tested{"shared_state_partly_tested"};

constexpr std::uint64_t max_recorded_bytes = 128 << 20;

class WithoutDebugger {
 public:
  WithoutDebugger() = default;
  ~WithoutDebugger() { sim::Debugger::current = debugger_; }
  WithoutDebugger(const WithoutDebugger&) = delete;
  WithoutDebugger& operator=(const WithoutDebugger&) = delete;

 private:
  sim::Debugger* debugger_ = std::exchange(sim::Debugger::current, nullptr);
};

class RecordedClient final : public Machine {
 public:
  RecordedClient(std::unique_ptr<Machine> client,
                 std::unique_ptr<SharedStateCheck::Recorder> recorder)
      : client_(std::move(client)), recorder_(std::move(recorder)) {}

  void step(Instant now, const Event& event, Effects& effects) override {
    const std::size_t first = effects.size();
    client_->step(now, event, effects);
    recorder_->stepped(now, event, *client_, effects, first);
  }

 private:
  std::unique_ptr<Machine> client_;
  std::unique_ptr<SharedStateCheck::Recorder> recorder_;
};

}  // namespace

void add_shared_state_rule(sim::ProtocolFormat& format) {
  if (std::count(format.rules.begin(), format.rules.end(), shared_state_rule) == 0)
    format.rules.emplace_back(shared_state_rule);
}

void SharedStateCheck::Recorder::stepped(Instant now, const Event& event, const Machine& machine,
                                         const Effects& effects, std::size_t first) {
  if (check_.bytes_ > max_recorded_bytes) return;
  RecordedInput input{RecordedInput::step, machine_, now};
  wire::encode(event, input.event);
  input.output = digest_of_output(machine, effects, first);
  ++check_.steps_;
  check_.add(std::move(input));
}

void SharedStateCheck::begin(const Definition& definition, SessionOptions& options,
                             const sim::RunOptions& run) {
  const sim::Scenario& scenario = *options.scenario;
  is_name_taken_ = std::ranges::count(definition.description().invariants, shared_state_rule) > 0 ||
                   std::ranges::count(definition.description().liveness, shared_state_rule) > 0;
  separable_ = dynamic_cast<const Separable*>(&definition);
  // Real nodes are separate, and a search has an inspection of its own.
  const bool is_directed = options.is_directed;
  const bool is_schedule = scenario.exploration && scenario.exploration->schedule;
  if (separable_ == nullptr || !run.tests_shared_state || run.real != nullptr ||
      (is_directed && !is_schedule) ||
      (scenario.format->program.empty() && sim::is_built_in(scenario.protocol)))
    return;
  const Separable::Variables variables = separable_->variables();
  if (variables == Separable::Variables::none || sim::is_ignored(scenario, shared_state_rule))
    return;
  if (is_directed) return skip("the run follows a schedule", "run a scenario without one");
  if (variables == Separable::Variables::unknown && is_worker_process() && scenario.seed % 32 != 1)
    return skip("a series of runs tests this program only with the seeds 1, 33, 65 and so on",
                "add one of them, or use lockstep run");
  try {
    replayer_ = separable_->replayer(options);
    options.is_recorded = true;
  } catch (const std::runtime_error& error) {
    skip(error.what(), "allow more processes");
  }
}

std::unique_ptr<SharedStateCheck::Recorder> SharedStateCheck::record(const MachineOptions& options,
                                                                     bool is_client) {
  if (!replayer_ || bytes_ > max_recorded_bytes) return nullptr;
  const auto number = static_cast<std::uint32_t>(recording_.machines.size());
  recording_.machines.push_back(
      {number, options.node, options.seed, options.config, options.folder, is_client});
  add({RecordedInput::make, number});
  return std::make_unique<Recorder>(*this, number);
}

std::unique_ptr<Machine> SharedStateCheck::record_client(const MachineOptions& options,
                                                         std::unique_ptr<Machine> client) {
  auto recorder = record(options, true);
  if (!recorder) return client;
  return std::make_unique<RecordedClient>(std::move(client), std::move(recorder));
}

void SharedStateCheck::add(RecordedInput input) {
  if (!replayer_) return;
  bytes_ += sizeof input + input.event.size();
  recording_.inputs.push_back(std::move(input));
}

void SharedStateCheck::skip(std::string reason, std::string remedy) {
  reason_ = std::move(reason);
  remedy_ = std::move(remedy);
}

std::optional<sim::Violation> SharedStateCheck::judge(Instant now) {
  if (!replayer_) return std::nullopt;
  const Separable::Replayer replayer = std::exchange(replayer_, {});
  const WithoutDebugger replays_skip_breakpoints;
  Comparison found;
  try {
    found = compare_with_separate_machines(std::move(recording_), replayer, *separable_);
  } catch (const std::runtime_error& error) {
    skip(fmt::format("the machines could not be run separately ({})", error.what()),
         "let several copies of the program run at once");
    return std::nullopt;
  }
  skip(found.reason, found.remedy);
  is_judged_ = found.reason.empty();
  if (!found.warning.empty()) remarks_.add(shared_state_suspected, found.warning);
  if (found.violation.empty() && is_judged_ && bytes_ > max_recorded_bytes) {
    remarks_.add(
        shared_state_partly_tested,
        fmt::format(
            "only the first {} steps were tested for shared state; a shorter run tests all of them",
            steps_));
  }
  if (found.violation.empty()) return std::nullopt;
  return sim::Violation{shared_state_rule, found.violation, found.node, now};
}

void SharedStateCheck::amend(sim::Outcome& outcome) const {
  if (!is_name_taken_) outcome.checks.remove(shared_state_rule);
  if (is_judged_) outcome.checks.judged(shared_state_rule);
  if (!reason_.empty()) outcome.checks.skipped(shared_state_rule, reason_, remedy_);
  outcome.remarks += remarks_;
}

}  // namespace lockstep::hosted
