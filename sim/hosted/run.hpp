// The shared state of one run of a hosted protocol, and the machines that belong to the run.
#pragma once

#include <fmt/format.h>
#include <array>

#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <stdexcept>
#include <string>
#include <utility>
#include <vector>

#include "core/base/check.hpp"
#include "core/text/to_text.hpp"
#include "sim/hosted/administration/removed_nodes.hpp"
#include "sim/hosted/administration/requests.hpp"
#include "sim/hosted/checks/standard_checks.hpp"
#include "sim/hosted/definition.hpp"
#include "sim/hosted/isolation/shared_state_check.hpp"
#include "sim/hosted/node_folders.hpp"
#include "sim/hosted/service/checker.hpp"
#include "sim/hosted/service/simulated.hpp"
#include "sim/hosted/step_observer.hpp"
#include "sim/scenario/ignored_rules.hpp"
#include "sim/scenario/scenario.hpp"
#include "sim/world/byzantine/declaration.hpp"
#include "sim/world/protocol.hpp"

namespace lockstep::hosted {

// What the machines and the checker of one run share.
struct Run {
  Run(const sim::Scenario& scenario, const sim::RunOptions& run_options, bool is_run)
      : definition(*definition_of(scenario)),
        options{.nodes = scenario.nodes,
                .config = config_of(scenario),
                .checks = false,
                .traced = run_options.listener != nullptr,
                .scenario = &scenario,
                .real_time = run_options.real != nullptr,
                .is_directed = run_options.director != nullptr},
        notices(definition.description(), scenario.nodes,
                run_options.director ? std::nullopt : scenario.expect.recovers_within,
                scenario.kinds),
        in_world(is_run),
        observers(run_options.observers) {
    if (notices.has_liveness()) notices.ignore(sim::ignored_rules(scenario));
    const bool is_used = service && (!service->is_optional || scenario.workload.clients > 0);
    if (is_used && in_world) service_checker.emplace(*service, scenario, run_options);
    if (changes_voters(definition.description())) removed_nodes.emplace();
    if (const auto& declared = definition.description().byzantine; declared && in_world)
      typed_position = declared->position.target<byzantine::TypedPosition>();
    if (in_world) shared_state.begin(definition, options, run_options);
  }

  Session& session() {
    if (!opened) opened = definition.open(options);
    return *opened;
  }

  // The session of the protocol's own client machines.
  Session& client_session() {
    if (!opened_clients) {
      SessionOptions own = options;
      own.checks = own.traced = false;
      own.clients = true;
      opened_clients = service->open_clients(own);
    }
    return *opened_clients;
  }

  // Calls the protocol's code, unless that has failed before.
  void guarded(const auto& call) {
    try {
      if (!failure) call();
    } catch (const MachineFailed& failed) {
      failure = failed;
    }
  }

  // These are in run.cpp.
  // Sets `failure`, or throws unless the run is `in_world`.
  void fail_step(NodeId node, const Event& event, const MachineFailed& failed);
  // REQUIRES: the protocol is Byzantine.
  [[nodiscard]] byzantine::Position position_of(const Payload& message);
  // Spares position_of() the reading of the messages that a step has just sent.
  void locate_sent(const Machine& machine, const Effects& effects);
  // Adds the probable mistakes of the protocol's author that the run has revealed so far.
  void add_remarks(sim::Remarks& remarks) const;
  [[nodiscard]] std::vector<double> samples_of(const std::string& distribution);
  // Answers a request for which the node is of the wrong kind. Returns false for any other event.
  [[nodiscard]] bool refuses(NodeId node, const Event& event, Effects& effects);

  const Definition& definition;
  SessionOptions options;
  NoticeChecker notices;
  bool in_world;  // false on a real node and in a replay, where a step that fails must throw
  std::vector<StepObserver*> observers;
  std::unique_ptr<Session> opened;
  std::optional<MachineFailed> failure;  // ends the run
  std::uint64_t steps = 0;
  // The latest different messages. A broadcast repeats one, and each is located at least twice.
  std::array<std::pair<Payload, byzantine::Position>, 4> located;
  std::size_t last_located = 0;
  const byzantine::TypedPosition* typed_position = nullptr;

  const std::optional<Service>& service = definition.description().service;
  std::optional<ServiceChecker> service_checker;
  std::unique_ptr<Session> opened_clients;
  bool liveness_postponed = false;  // the latest check of liveness gave way to the workload

  NodeFolders folders;
  std::optional<RemovedNodes> removed_nodes;  // if the protocol changes its voters
  std::function<void()> members_changed;      // set once removed nodes are being stopped
  SharedStateCheck shared_state;
  sim::Remarks misdirected;  // by refuses()
};

struct RunConfig {
  std::shared_ptr<Run> run;
  std::string json;
};

// A type-erased machine as the regular value that the simulator expects.
class MachineValue {
 public:
  using Alphabet = hosted::Alphabet;

  MachineValue(std::shared_ptr<Run> run, const MachineOptions& options)
      : run_(std::move(run)),
        node_(options.node),
        seed_(options.seed),
        machine_(run_->session().make(options)),
        recorder_(run_->shared_state.record(options, false)) {}
  MachineValue(const MachineValue& other)
      : run_(other.run_),
        node_(other.node_),
        seed_(other.seed_),
        machine_(other.machine_->clone()),
        is_copy_(true) {
    check(machine_ != nullptr, "only a machine that supports it is copied");
  }
  MachineValue(MachineValue&&) = default;
  MachineValue& operator=(const MachineValue& other) { return *this = MachineValue(other); }
  MachineValue& operator=(MachineValue&&) = default;
  bool operator==(const MachineValue& other) const { return machine_->equals(*other.machine_); }

  [[nodiscard]] const Machine& get() const { return *machine_; }
  [[nodiscard]] RecordSeq released() const { return machine_->released(); }

  // A step that fails has no effects, but appears in the trace.
  void step(Instant now, const Event& event, Effects& effects) {
    if (std::holds_alternative<Requested<Payload>>(event) && run_->refuses(node_, event, effects))
      return machine_->skip_step();
    if (run_->service) {
      if (const auto identified = with_fresh_identity(*run_->service, event, seed_))
        return step(now, *identified, effects);
    }
    if (is_copy_) {  // in a search, where a failure ends only one path
      machine_->step(now, event, effects);
      return check_receivers(effects);
    }
    if (run_->failure) return;
    ++run_->steps;
    try {
      const std::size_t first = effects.size();
      machine_->step(now, event, effects);
      check_receivers(effects);
      if (recorder_) recorder_->stepped(now, event, *machine_, effects, first);
    } catch (const MachineFailed& failed) {
      effects.clear();
      run_->fail_step(node_, event, failed);
    }
  }

 private:
  void check_receivers(const Effects& effects) const {
    for (const Effect& effect : effects) {
      const auto* send = std::get_if<Send<Payload>>(&effect);
      if (send == nullptr || (send->to != nobody && send->to.value() <= run_->options.nodes))
        continue;
      throw MachineFailed(machine_failure,
                          fmt::format("sent {} to node {}, but the nodes are numbered 1 to {}",
                                      send->message.type, send->to.value(), run_->options.nodes));
    }
  }

  std::shared_ptr<Run> run_;
  NodeId node_;
  std::uint64_t seed_;
  std::unique_ptr<Machine> machine_;
  std::unique_ptr<SharedStateCheck::Recorder> recorder_;  // null unless the run is recorded
  bool is_copy_ = false;
};

}  // namespace lockstep::hosted
