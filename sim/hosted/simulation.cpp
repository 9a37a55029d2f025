#include "sim/hosted/simulation.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <set>

#include "core/text/one_line.hpp"
#include "core/text/to_text.hpp"
#include "sim/check/state_key.hpp"
#include "sim/hosted/alarms.hpp"
#include "sim/hosted/changing_checks.hpp"
#include "sim/hosted/checks/standard_checks.hpp"
#include "sim/hosted/completion.hpp"
#include "sim/hosted/definition.hpp"
#include "sim/hosted/failure_text.hpp"
#include "sim/hosted/operator.hpp"
#include "sim/hosted/run.hpp"
#include "sim/hosted/seen_events.hpp"
#include "sim/hosted/service/checker.hpp"
#include "sim/hosted/service/client.hpp"
#include "sim/hosted/service/final_phase.hpp"
#include "sim/hosted/service/simulated.hpp"
#include "sim/hosted/step_observer.hpp"
#include "sim/hosted/storm.hpp"
#include "sim/hosted/wire_size.hpp"
#include "sim/scenario/document.hpp"
#include "sim/world/byzantine/declaration.hpp"
#include "sim/world/byzantine/payload_fields.hpp"
#include "sim/world/distribution.hpp"
#include "sim/world/world.hpp"

namespace lockstep::hosted {

static ClusterView view_of(const sim::Cluster<MachineValue>& cluster) {
  ClusterView view{{}, cluster.groups};
  view.machines.reserve(cluster.machines.size());
  for (const MachineValue* machine : cluster.machines)
    view.machines.push_back(machine == nullptr ? nullptr : &machine->get());
  return view;
}

// With a rate and no pipeline, an operation is open until its timeout at the latest.
static std::uint64_t most_open_operations(const sim::Workload& load) {
  if (load.pipeline != UINT32_MAX) return std::uint64_t{load.clients} * load.pipeline;
  if (!load.rate) return load.script.size();
  const auto whole_seconds = static_cast<std::uint64_t>(load.timeout.ns() / seconds(1).ns()) + 1;
  return std::min<std::uint64_t>(load.rate->numerator / load.rate->denominator * whole_seconds,
                                 1U << 20);
}

// Passes the simulator's observations to the session, and reports each violated rule once.
class SessionWatch : public sim::PlainWatch {
 public:
  using Cluster = sim::Cluster<MachineValue>;
  static constexpr bool judges_quiet = true;

  SessionWatch(const sim::Scenario& scenario, const RunConfig& config)
      : run_(*config.run),
        description_(run_.definition.description()),
        storm_(scenario.nodes, most_open_operations(scenario.workload)),
        roles_(scenario.nodes) {
    run_.options.checks = true;
  }

  void started(Instant now, NodeId node, const std::vector<Payload>& records,
               std::uint32_t /*wipes*/ = 0) {
    notify(now, node, [&] { run_.session().started(now, node, records); });
  }
  void step_begins(Instant now) { run_.session().step_time = now; }
  void stepped(Instant now, NodeId node, const MachineValue& machine, const Event& event,
               const Effects& effects) {
    notify(now, node, [&] {
      run_.session().stepped(now, node, machine.get(), event, effects);
      run_.notices.stepped(now, node, effects, run_.session().violations);
      if (run_.service_checker) run_.service_checker->stepped(now, node, event, effects);
      if (run_.removed_nodes && run_.removed_nodes->stepped(node, run_.options.nodes, effects) &&
          run_.members_changed)
        run_.members_changed();
      end_storm(storm_.stepped(now, node, std::holds_alternative<TimerFired<Timer>>(event)));
    });
    SeenEvents::record(event);
    note_role(node, machine.get().status().role);
    for (StepObserver* observer : run_.observers)
      observer->stepped(now, node, machine.get(), event, effects);
    if (run_.typed_position != nullptr) run_.locate_sent(machine.get(), effects);
  }
  void crashed(Instant now, NodeId node, const MachineValue& machine) {
    run_.notices.crashed(node);
    notify(now, node, [&] { run_.session().crashed(now, node, machine.get()); });
    note_role(node, {});
  }
  void stopped(Instant now, NodeId node, const MachineValue& machine) {
    run_.notices.crashed(node);
    notify(now, node, [&] { run_.session().stopped(now, node, machine.get()); });
    note_role(node, {});
  }
  void corrupted(NodeId node) {
    run_.notices.corrupted(node);
    run_.shared_state.corrupted(node);
    notify(now_, node, [&] { run_.session().corrupted(node); });
    if (!run_.service_checker) return;
    run_.service_checker->corrupted(node);
    if (run_.service->open_clients) run_.client_session().corrupted(node);
  }
  void client_stepped(Instant now, NodeId client, const ClientEffects& effects) {
    for (const auto& effect : effects) {
      if (std::holds_alternative<Send<ClientMessage>>(effect)) latest_client_request_ = now;
      if (std::holds_alternative<Answer<ClientAlphabet::Reply>>(effect)) storm_.operation_ended();
    }
    // A protocol's own client can loop without ever involving a node.
    notify(now, client, [&] {
      if (run_.service->open_clients) end_storm(storm_.stepped(now, NodeId(1), false));
    });
  }
  void judge_clients(Instant now, Instant, const std::vector<sim::HistoryOperation>& history,
                     const sim::RunOptions&, sim::Outcome& outcome) {
    if (!run_.service_checker) return;
    notify(now, nobody, [&] {
      for (sim::Violation& found : run_.service_checker->judge(now, history, outcome))
        report(std::move(found));
    });
  }
  void disturbed() { run_.notices.disturbed(); }
  bool ends_run(std::size_t pending) {
    notify(now_, node_, [&] { end_storm(storm_.scheduled(pending)); });
    return run_.failure.has_value();
  }

  bool settled(const Cluster& cluster) {
    return !unsettled(now_, cluster) && run_.notices.has_recovered(cluster.groups);
  }
  // The quorums of a user's protocol are unknown, and its liveness conditions may excuse a
  // minority. Without a majority, it therefore serves only if it shows the leader that it declares.
  [[nodiscard]] sim::ServiceState service(const Cluster& cluster) const {
    const auto leads = [this](std::uint32_t n) { return sim::plays(roles_[n], "leader"); };
    sim::ServiceState state = sim::service_without_quorum(cluster.groups, leads);
    if (!has_majority(cluster) && sim::has_role(*run_.options.scenario->format, "leader"))
      state.serves = state.has_leader;
    state.serves = state.serves && run_.notices.can_progress_in(cluster.groups);
    return state;
  }
  [[nodiscard]] static std::uint64_t service_changes() { return 0; }
  void complete_figures(Instant, const sim::ServiceTimeline& timeline,
                        sim::Outcome& outcome) const {
    static constexpr sim::RemarkKind recovery_in_minority{"recovery_in_minority"};
    for (const auto& [name, is_overdue] : run_.session().open_metrics) {
      if (is_overdue || timeline.down_since()) outcome.lower_bounds.push_back(name);
    }
    const sim::Scenario& scenario = *run_.options.scenario;
    if (ends_with_majority_ || timeline.down_since() || !description_.fuzzing.needs_majority ||
        !scenario.expect.recovers_within || scenario.workload.clients > 0)
      return;
    outcome.remarks.add(recovery_in_minority,
                        "the run ends without a connected majority, so a liveness condition that "
                        "excuses minorities says nothing about recovery; restart or reconnect the "
                        "nodes, or set needs_majority to false in the fuzzer settings");
  }
  void judge_quiet(Instant now, const Cluster& cluster) {
    // Like any request, an operation may unsettle the nodes until `recovers_within` has passed.
    const sim::Scenario& scenario = *run_.options.scenario;
    run_.liveness_postponed = latest_client_request_ && !run_.options.is_directed &&
                              now - *latest_client_request_ <= scenario.expect.recovers_within;
    if (!run_.liveness_postponed) {
      if (auto violation = unsettled(now, cluster)) report(*std::move(violation));
    }
    for (auto& violation : run_.notices.overdue(now, cluster.groups)) report(std::move(violation));
  }
  void finished(Instant now, const Cluster& cluster) {
    run_.notices.finished(cluster.groups);
    ends_with_majority_ = has_majority(cluster);
    for (std::uint32_t node = 0; run_.service_checker && node < cluster.machines.size(); ++node) {
      if (cluster.machines[node] == nullptr) run_.service_checker->ends_down(NodeId(node + 1));
    }
    notify(now, nobody, [&] { run_.session().finished(now, view_of(cluster)); });
    if (run_.failure) return;
    if (auto violation = run_.shared_state.judge(now)) report(*std::move(violation));
  }

  [[nodiscard]] std::vector<std::string> idle_checks() const { return run_.notices.gaps(); }
  [[nodiscard]] bool local_delivery() const { return description_.local_delivery; }
  [[nodiscard]] std::uint64_t wire_size(const Payload& message, std::uint64_t encoded) const {
    const auto& layouts = description_.wire_layouts;
    return layouts ? layouts->size_of(message, encoded) : encoded;
  }
  [[nodiscard]] std::uint64_t wire_size(const ClientMessage& message, std::uint64_t encoded) const {
    return wire_size(message.payload, encoded);
  }

  [[nodiscard]] std::optional<Instant> leader_since() const {
    return leader_ == nobody ? std::nullopt : std::optional(leader_since_);
  }
  void add_witnesses(std::set<std::string>& witnesses) const {
    witnesses.insert(run_.session().covered.begin(), run_.session().covered.end());
    if (run_.service_checker) run_.service_checker->add_witnesses(witnesses);
  }
  void add_figures(std::vector<std::pair<std::string, double>>& figures) const {
    for (const auto& declared : description_.metrics) {
      figures.emplace_back(declared.first, 0);
      for (const auto& [name, value] : run_.session().metrics) {
        if (name == declared.first) figures.back().second = value;
      }
    }
    for (const auto& [name, meaning] : description_.distributions)
      sim::add_distribution_figures(name, run_.samples_of(name), figures);
    if (run_.service_checker) run_.service_checker->add_figures(figures);
  }

 private:
  // With several kinds of node, a majority of all nodes means nothing.
  [[nodiscard]] bool has_majority(const Cluster& cluster) const {
    const sim::Scenario& scenario = *run_.options.scenario;
    return !scenario.kinds.empty() || 2 * sim::largest_group_size(cluster.groups) > scenario.nodes;
  }
  template <class Call>
  void notify(Instant now, NodeId node, const Call& call) {
    now_ = now;
    node_ = node;
    run_.guarded(call);
    if (run_.session().violations.empty() && !run_.failure) return;
    for (auto& violation : std::exchange(run_.session().violations, {}))
      report(std::move(violation));
    if (run_.failure) report_failure(with_cause(*run_.failure));
  }
  void report_failure(const MachineFailed& failure) {
    report({.rule = failure.rule,
            .text = failure.what(),
            .node = node_,
            .at = now_,
            .cause = text::one_line(failure.cause),
            .is_cause_exact = failure.is_cause_exact});
  }
  void report(sim::Violation violation) {
    if (!reported_.insert(violation.rule).second) return;
    violation.text = text::one_line(violation.text);
    violations_.push_back(std::move(violation));
  }
  void end_storm(const std::string& error) const {
    if (!error.empty()) throw MachineFailed(StormDetector::rule, display_name(node_) + " " + error);
  }

  std::optional<sim::Violation> unsettled(Instant now, const Cluster& cluster) {
    std::optional<sim::Violation> found;
    if (!description_.liveness.empty())
      notify(now, nobody, [&] { found = run_.session().unsettled(now, view_of(cluster)); });
    return found;
  }

  void note_role(NodeId node, std::string_view role) {
    const bool differs = std::exchange(roles_[node.value() - 1], role) != role;
    // A liveness condition may depend on any part of the state.
    changed_ = changed_ || differs || !description_.liveness.empty() || run_.notices.has_liveness();
    if (!differs) return;
    if (sim::plays(role, "leader")) {
      leader_ = node;
      leader_since_ = now_;
    } else if (leader_ == node) {
      leader_ = nobody;
    }
  }

  Run& run_;
  const Description& description_;
  StormDetector storm_;
  std::set<std::string> reported_;
  std::vector<std::string_view> roles_;  // by node
  Instant now_, leader_since_;
  NodeId node_, leader_;
  std::optional<Instant> latest_client_request_;
  bool ends_with_majority_ = true;
};

// A fork of the run's session, as the watch that the exhaustive search copies.
class ForkedWatch {
 public:
  ForkedWatch(std::unique_ptr<Session> session, const Run& run)
      : session_(std::move(session)), notices_(run.notices), service_(run.service_checker) {}
  ForkedWatch(const ForkedWatch& other)
      : session_(other.session_->fork()), notices_(other.notices_), service_(other.service_) {}

  [[nodiscard]] sim::CheckedRules checked_rules() const {
    sim::CheckedRules rules = session_->checked_rules();
    if (service_) service_->add_rules(rules);
    return notices_.checked_rules(std::move(rules));
  }
  [[nodiscard]] std::string history() const {
    const std::string own = notices_.history() + session_->history();
    return service_ ? sim::state_key(own, service_->history()) : own;
  }

  void started(Instant now, NodeId node, const std::vector<Payload>& records,
               std::uint32_t /*wipes*/ = 0) {
    session_->started(now, node, records);
  }
  void stepped(Instant now, NodeId node, const MachineValue& machine, const Event& event,
               const Effects& effects) {
    session_->stepped(now, node, machine.get(), event, effects);
    notices_.stepped(now, node, effects, violations());
    if (service_) service_->search_step(now, node, event, effects, violations());
  }
  void crashed(Instant now, NodeId node, const MachineValue& machine) {
    session_->crashed(now, node, machine.get());
    notices_.crashed(node);
  }
  void judge_quiet(Instant now, const SessionWatch::Cluster& cluster) {
    if (auto found = session_->unsettled(now, view_of(cluster))) violations().push_back(*found);
    for (const auto& found : notices_.overdue(now, cluster.groups)) violations().push_back(found);
  }
  void judge_liveness(Instant now, const SessionWatch::Cluster& cluster) {
    session_->judge_liveness(now, view_of(cluster));
    for (const auto& found : notices_.overdue(now, cluster.groups)) violations().push_back(found);
  }
  void finished(Instant now, const SessionWatch::Cluster& cluster) {
    session_->finished(now, view_of(cluster));
  }
  std::vector<sim::Violation>& violations() { return session_->violations; }
  sim::RemoteChecks* remote_checks() { return session_->remote_checks(); }
  void add_witnesses(std::set<std::string>& witnesses) const {
    witnesses.insert(session_->covered.begin(), session_->covered.end());
    notices_.add_witnesses(witnesses);
    if (service_) service_->add_witnesses(witnesses);
  }

 private:
  std::unique_ptr<Session> session_;
  NoticeChecker notices_;
  std::optional<ServiceChecker> service_;
};

struct Simulated : WithServiceClients<Run> {
  using Machine = MachineValue;
  using Config = RunConfig;
  using Watch = SessionWatch;
  using Operator = hosted::Operator;
  using Hook = sim::Hook;
  static constexpr std::size_t released_records_kept = 512;
  static constexpr sim::HookSet hooks = {Hook::released_records_kept,
                                         Hook::wiped,
                                         Hook::cluster_operator,
                                         Hook::field,
                                         Hook::has_registers,
                                         Hook::client_connections,
                                         Hook::proposal,
                                         Hook::client_stepped,
                                         Hook::judge_clients,
                                         Hook::well_formed,
                                         Hook::turn_into,
                                         Hook::protocol_warnings,
                                         Hook::byzantine,
                                         Hook::checker,
                                         Hook::spell_out,
                                         Hook::released,
                                         Hook::corrupted,
                                         Hook::disturbed,
                                         Hook::idle_checks,
                                         Hook::local_delivery,
                                         Hook::wire_size,
                                         Hook::stopped,
                                         Hook::ends_run,
                                         Hook::started,
                                         Hook::crashed,
                                         Hook::judge_quiet,
                                         Hook::finished,
                                         Hook::leader_since,
                                         Hook::add_witnesses,
                                         Hook::add_figures};

  struct Byzantine {
    static const Payload& erase(const Payload& payload) { return payload; }
    static const Payload& restore(const Payload& payload, const Payload&) { return payload; }
    static byzantine::Position position(const Simulated& protocol, const Payload& message) {
      return protocol.run->position_of(message);
    }
  };

  [[nodiscard]] Config config(const sim::Scenario& scenario) const {
    return {run, config_of(scenario)};
  }
  [[nodiscard]] Machine make(NodeId node, const sim::Scenario&, const Config& config,
                             std::uint64_t seed, std::uint32_t wipes = 0) const {
    const bool has_folder = run->definition.description().folders;
    return Machine(
        run, {node, seed, config.json, has_folder ? run->folders.folder_of(node, wipes) : ""});
  }
  static std::vector<std::vector<Payload>> initial_records(const sim::Scenario&) { return {}; }
  static std::optional<Payload> tell(std::string_view verb) { return request_of(verb); }
  [[nodiscard]] bool well_formed(const Payload& message) const {
    const auto* type = find_type(run->definition.description().messages, message.type);
    return type != nullptr && conforms(message, *type);
  }
  bool turn_into(Payload& message, std::string_view name) const {
    const PayloadType* type = find_type(run->definition.description().messages, name);
    if (type == nullptr || message.type == name) return false;
    convert(message, *type);
    return true;
  }
  [[nodiscard]] std::vector<std::string> protocol_warnings() const {
    sim::Remarks remarks;
    run->add_remarks(remarks);
    std::vector<std::string> texts;
    for (const auto& [key, entry] : remarks.entries()) texts.push_back(entry.text);
    return texts;
  }

  // For the exhaustive search.
  [[nodiscard]] std::unique_ptr<sim::Checker> checker(const Watch&) const {
    auto fork = run->session().fork();
    if (!fork) return nullptr;
    return std::make_unique<sim::CheckerOf<Simulated, ForkedWatch>>(
        ForkedWatch(std::move(fork), *run));
  }
  static void spell_out(const Effect& effect, sim::EncodedEffect& encoded) {
    if (const auto* answer = std::get_if<Answer<Payload>>(&effect))
      encoded.bytes = sim::state_key(effect.index(), *answer);
    if (const auto* notify = std::get_if<Notify<Payload>>(&effect))
      encoded.bytes = sim::state_key(effect.index(), *notify);
  }

  static sim::RoleView role(const Machine& machine) {
    const Status status = machine.get().status();
    return {status.role, status.term, status.commit};
  }
  static std::string state_text(const Machine& machine) { return machine.get().state_text(); }
  [[nodiscard]] std::string field(const Machine& machine, const std::string& name) const {
    std::string value = "0";  // readable as any kind of field, should the machine have failed
    run->guarded([&] { value = machine.get().field(name); });
    return value;
  }
};
static_assert(sim::is_simulated<Simulated>() && sim::hooks_match<Simulated>());

static void require_only_messages(const sim::Scenario& scenario) {
  const Description& description = definition_of(scenario)->description();
  if (!description.connections && !description.folders) return;
  throw sim::ScenarioError(
      scenario.file, {}, "protocol",
      fmt::format("{} declares {}, which real nodes and the exhaustive search do not provide; use "
                  "a simulated run or the fuzzer",
                  description.name, description.connections ? "connections" : "folders"));
}

std::unique_ptr<sim::EncodedMachine> make_encoded_machine(const sim::Scenario& scenario) {
  if (const auto& declared = scenario.format->byzantine; declared && declared->has_coin) {
    throw sim::ScenarioError(scenario.file, {}, "protocol",
                             "real nodes have no common coin; use a simulated run");
  }
  require_only_messages(scenario);
  const auto run = std::make_shared<Run>(scenario, sim::RunOptions(), false);
  return std::make_unique<sim::EncodedMachineOf<Simulated>>(scenario, Simulated{{run}});
}

std::unique_ptr<sim::ReplayedCluster> make_replayed_cluster(const sim::Scenario& scenario) {
  require_only_messages(scenario);
  const auto run = std::make_shared<Run>(scenario, sim::RunOptions(), false);
  run->options.traced = true;  // a child process reports its states only when traced
  return std::make_unique<sim::Replayed<Simulated>>(scenario, Simulated{{run}});
}

static GuardedRun simulate_once(const sim::Scenario& scenario, sim::Fabric& fabric,
                                const sim::RunOptions& options, const CheckGuard& guard) {
  const auto run = std::make_shared<Run>(scenario, options, true);
  run->options.guard = guard;
  sim::Outcome outcome = sim::World<Simulated>(scenario, fabric, options, {{run}}).run();
  complete_outcome(*run, options.director != nullptr, outcome);
  return {std::move(outcome), run->session().node_changes()};
}

sim::Outcome simulate(const sim::Scenario& scenario, sim::Fabric& fabric,
                      const sim::RunOptions& options) {
  if (sim::serve_factory_options(scenario, options, make_encoded_machine, make_replayed_cluster))
    return {};
  if (const auto longer = options.director == nullptr ? with_final_phase(scenario) : std::nullopt)
    return simulate(*longer, fabric, options);
  if (options.director != nullptr || options.real != nullptr) require_only_messages(scenario);
  // A step that waits for a processor could send on a connection of which it has yet to learn.
  if (scenario.network.connections && scenario.processors) {
    throw sim::ScenarioError(scenario.file, {}, "processors",
                             "a protocol with connections cannot use them; leave this key out");
  }
  return run_with_guarded_checks(scenario, fabric, options, simulate_once);
}

}  // namespace lockstep::hosted
