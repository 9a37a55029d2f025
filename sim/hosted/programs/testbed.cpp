#include "sim/hosted/programs/testbed.hpp"

#include <algorithm>
#include <cmath>
#include <utility>

#include "core/text/to_text.hpp"
#include "sim/check/first_contents.hpp"
#include "sim/hosted/programs/fault_verdict.hpp"
#include "sim/hosted/programs/rounds.hpp"
#include "sim/hosted/programs/server_checks.hpp"
#include "sim/hosted/programs/start_up.hpp"
#include "sim/hosted/supervisor/host.hpp"
#include "sim/world/disk.hpp"
#include "sim/world/ending.hpp"
#include "sim/world/faults/server_specs.hpp"
#include "sim/world/step/run_state.hpp"

namespace lockstep::sim::programs {
namespace {

constexpr Duration supervision_interval = milliseconds(50);
constexpr RemarkKind late_clients{"late_clients"};

Scenario fitted(Scenario scenario, const Settings& settings) {
  if (scenario.workload.clients > 0) fit_workload(*settings.client, scenario);
  return scenario;
}

Scenario with_room_for_final_phase(Scenario scenario, const Settings& settings) {
  begin_final_phase(scenario);
  scenario.duration =
      scenario.duration + settings.settle + settings.recovery_timeout + longest_final_reads;
  for (const NodeSettings& node : settings.nodes)
    scenario.duration = scenario.duration + node.start_timeout;
  scenario.expect.recovers_within.reset();  // the clients judge it
  return scenario;
}

class Testbed final : public PhaseLogic {
 public:
  // All arguments outlive the testbed. `clients` is null if there are none.
  Testbed(Cluster& cluster, Clients* clients, const RunOptions& options,
          std::vector<Operation> first_contents)
      : PhaseLogic(cluster),
        options_(options),
        clients_(clients),
        first_contents_(std::move(first_contents)) {}

  [[nodiscard]] Outcome run(Fabric& fabric);

 private:
  void begin(Simulator& simulator) override;
  void step_node(std::uint32_t node, Instant clock, const Event<NodeAlphabet>& event,
                 Effects<NodeAlphabet>& effects) override;
  void step_client(NodeId client, const Event<ClientAlphabet>& event,
                   Effects<ClientAlphabet>& effects) override;
  void judge(Outcome& outcome) override;

  void supervise();
  void release_clients_if_ready();
  void follow_break();
  [[nodiscard]] std::vector<NodeDamage> damage_of_nodes();
  void conclude();
  void amend(Outcome& outcome) const;
  [[nodiscard]] Instant end_of_round() const {
    return rounds_.next_break() != nullptr ? rounds_.next_break()->from
                                           : Instant() + scenario_.duration;
  }

  const RunOptions& options_;
  Clients* const clients_;
  const std::vector<Operation> first_contents_;
  const Settings& settings_ = cluster_.settings;
  const Scenario& scenario_ = cluster_.scenario;  // as the user wrote it
  Recorder& recorder_ = cluster_.recorder;
  std::deque<Server>& servers_ = cluster_.servers;
  Scenario extended_ = with_room_for_final_phase(scenario_, settings_);
  Rounds rounds_{settings_.breaks, extended_.faults};

  Instant limit_ = end_of_round();  // the end of the workload and the faults
  bool are_clients_released_ = false, is_concluded_ = false, is_cut_short_ = false;
  std::optional<Instant> calm_since_;  // from the limit on: when the faults were last ended
  Instant healthy_since_, released_at_;
  std::uint64_t ended_strikes_ = 0;
  std::size_t begun_ = 0;  // the size of the history with the latest final operation
  CheckList client_checks_;
};

Outcome Testbed::run(Fabric& fabric) {
  RunOptions options = options_;
  options.digest = false;
  if (options_.listener)
    options.listener = [this](TraceLine&& line) { recorder_.pass_on(std::move(line)); };
  Outcome outcome = simulate_phase(extended_, fabric, options);
  amend(outcome);
  return outcome;
}

void Testbed::begin(Simulator& simulator) {
  cluster_.begin_phase(Phase::test, simulator, clients_);
  recorder_.output_checks().report(state());
  Load& load = state().load;
  for (const Operation& write : first_contents_) {
    extended_.workload.script.push_back(write);
    const std::size_t place = load.history().size();
    (void)load.scripted(extended_.workload.script.size() - 1, Instant());
    load.operation(place).outcome = HistoryOperation::Outcome::ok;
    load.operation(place).reason = first_contents_reason;
    (void)load.answered(0, place, Instant());
  }
  state().faults.world().at(state().now, [this] { supervise(); });
}

void Testbed::step_node(std::uint32_t node, Instant clock, const Event<NodeAlphabet>& event,
                        Effects<NodeAlphabet>& effects) {
  PhaseLogic::step_node(node, clock, event, effects);
  if (!are_clients_released_) release_clients_if_ready();
}

void Testbed::step_client(NodeId client, const Event<ClientAlphabet>& event,
                          Effects<ClientAlphabet>& effects) {
  PhaseLogic::step_client(client, event, effects);
  const auto is_answer = [](const auto& effect) {
    return std::holds_alternative<Answer<Nothing>>(effect);
  };
  if (calm_since_ && std::ranges::any_of(effects, is_answer))
    state().faults.world().at(state().now, [this] { conclude(); });
}

// A fault may keep some servers from becoming ready, so one server is enough then.
void Testbed::release_clients_if_ready() {
  const bool has_faults = state().faults.strike_number() > 0 || !scenario_.down.empty();
  are_clients_released_ = has_faults ? std::ranges::any_of(servers_, &Server::is_ready)
                                     : std::ranges::all_of(servers_, &Server::is_ready);
  if (!are_clients_released_) return;
  released_at_ = state().now;
  simulator().release_clients();
  if (is_cut_short_ || (calm_since_ && rounds_.next_break() != nullptr))
    simulator().hold_workload();
}

// A break is an ending like the last one. If it takes too long or fails, it becomes the last one.
void Testbed::follow_break() {
  const Break* const current = rounds_.next_break();
  if (current == nullptr || state().now < limit_) return;
  simulator().hold_workload();
  if (state().now < current->until) return;
  if (!is_concluded_ || (clients_ != nullptr && !clients_->has_recovered(state().load.history()))) {
    rounds_.drop_rest();
    extended_.final_phase = limit_;
    is_cut_short_ = true;
    if (is_concluded_) state().end = state().now;
    return;
  }
  rounds_.begin_next(state().faults);
  if (clients_ != nullptr) clients_->begin_round();
  limit_ = end_of_round();
  calm_since_.reset();
  is_concluded_ = false;
  simulator().release_clients();
}

void Testbed::supervise() {
  RunState& state = this->state();
  // A fault that ends at this instant goes first.
  if (state.now >= limit_ && !state.agenda.empty() && state.agenda.next().at == state.now)
    return state.faults.world().at(state.now, [this] { supervise(); });
  if (!are_clients_released_) release_clients_if_ready();
  follow_break();
  // A fault that waits for a start or a sync may still strike after the limit.
  if (state.now >= limit_ && (!calm_since_ || state.faults.strike_number() != ended_strikes_)) {
    const Instant latest_disturbance = state.recovery.calm_since;
    healthy_since_ = end_observed_faults(state, damage_of_nodes()) ? state.now : latest_disturbance;
    calm_since_ = state.now;
    ended_strikes_ = state.faults.strike_number();
  }
  cluster_.report_progress();
  for (Server& server : servers_) server.check_start(calm_since_);
  if (!clients_ && rounds_.next_break() == nullptr && state.faults.none_ahead() &&
      std::ranges::all_of(servers_, &Server::has_finished)) {
    is_concluded_ = true;
    state.end = state.now;
  }
  // The orders of the ending come first.
  if (calm_since_) state.faults.world().at(state.now, [this] { conclude(); });
  Instant next = state.now + supervision_interval;
  if (state.now < limit_) next = std::min(next, limit_);
  if (const Break* const current = rounds_.next_break()) next = std::min(next, current->until);
  state.faults.world().at(next, [this] { supervise(); });
}

std::vector<NodeDamage> Testbed::damage_of_nodes() {
  std::vector<NodeDamage> nodes;
  for (std::uint32_t node = 0; node < scenario_.nodes; ++node) {
    const DiskFaults& disk = simulator().disk_faults(node);
    const Computer& computer = servers_[node].computer();
    nodes.push_back(
        {.is_paused = simulator().is_paused(node),
         .has_faulty_disk =
             disk.full || disk.fails || state().faults.is(node, condition::failing_write),
         .has_met_failed_sync = computer.is_running() && computer.has_met_failed_sync()});
  }
  return nodes;
}

void Testbed::conclude() {
  RunState& state = this->state();
  if (!calm_since_ || is_concluded_ || state.recovery.open > 0 || !are_clients_released_) return;
  const Duration settle = clients_ || ended_strikes_ > 0 ? settings_.settle : Duration();
  const auto has_settled = [&](const Server& server) {
    return server.is_ready() && state.now >= std::max(*calm_since_, server.ready_since()) + settle;
  };
  if (!std::ranges::all_of(servers_, has_settled)) return;
  const std::vector<HistoryOperation>& history = state.load.history();
  if (history.size() < begun_) return;
  if (const auto operation = clients_ ? clients_->final_operation(history) : std::nullopt) {
    extended_.workload.script.push_back(*operation);
    begun_ = history.size() + 1;
    return simulator().begin_scripted(extended_.workload.script.size() - 1);
  }
  is_concluded_ = true;
  if (rounds_.next_break() == nullptr) state.end = state.now;
}

void Testbed::judge(Outcome& outcome) {
  RunState& state = this->state();
  cluster_.show_machines(state.steps, true);
  for (Server& server : servers_) server.computer().finish_log();
  for (Server& server : servers_) server.abandon_maintenance("the end of the run");
  if (recorder_.has_news()) recorder_.flush(++state.steps, state.now);
  recorder_.output_checks().judge(*cluster_.site, outcome);
  recorder_.announce_conditions();
  for (const Server& server : servers_) {
    if (server.limit_met().empty()) continue;
    outcome.verdict = RunVerdict::undecided;
    outcome.reasons.push_back(server.limit_met());
  }
  if (!is_concluded_ && !state.stopped) {
    outcome.verdict = RunVerdict::undecided;
    outcome.reasons.emplace_back("the final reads had not ended after an hour; use fewer keys");
  }
  if (!clients_) return;
  const std::vector<HistoryOperation>& history = state.load.history();
  std::vector<Violation> violations;
  clients_->judge(history, calm_since_ ? healthy_since_ : state.now, state.now, options_,
                  violations, outcome);
  std::vector<Violation> before_loss;
  if (const auto loss = start_of_data_loss(servers_); loss && !violations.empty())
    before_loss = clients_->violations_before(*loss, history, options_);
  excuse_damage(servers_, scenario_, before_loss, violations, outcome);
  state.collect(violations);
  client_checks_ = outcome.checks;
}

void Testbed::amend(Outcome& outcome) const {
  // The simulator counts every rule as judged, and has an opinion of its own on recovery.
  for (const std::string& rule : client_rules()) outcome.checks.remove(rule);
  if (settings_.client) {
    for (const std::string& rule : own_rules(*settings_.client)) outcome.checks.remove(rule);
  }
  for (const auto& [name, entry] : client_checks_.entries()) outcome.checks.remove(name);
  outcome.checks += client_checks_;
  if (scenario_.expect.recovers_within && !clients_)
    outcome.checks.skipped("recovery", "there are no clients", "add config.client and a workload");
  if ((settings_.client || !scenario_.expect.consistency.empty()) && !clients_)
    outcome.checks.skipped("the clients' history", "there is no workload",
                           "add one with 'clients'");
  if (clients_ && released_at_ > Instant() + scenario_.duration / 2) {
    outcome.remarks.add(late_clients,
                        "the clients waited " + to_text(released_at_) +
                            " for the servers to become ready; make the duration longer");
  }
  list_server_checks(servers_, settings_, calm_since_.has_value(), outcome);
  recorder_.output_checks().list(settings_, outcome.checks);
  report_server_faults(servers_, outcome);
  recorder_.add_remarks(outcome.remarks);
  if (!recorder_.unmodelled_predicates().empty()) {
    outcome.checks.skipped("the effect of unmodelled behaviour",
                           "a program did something that Lockstep does not model",
                           "see the limits in docs/reference/program_model.md");
  }
  if (!supervisor::can_fix_addresses())
    outcome.checks.skipped("repeatability", "this host enforces random memory addresses",
                           "allow personality(); in Docker, use --security-opt seccomp=unconfined");
  if (is_cut_short_) {
    outcome.checks.skipped("later rounds", "the final reads did not succeed within a break",
                           "make config.breaks longer");
  } else if (!settings_.breaks.empty()) {
    outcome.checks.judged("later rounds");
  }
  // The simulator takes every packet of a client for a request, and the busiest node for a leader.
  std::erase(outcome.witnesses, "client_retried");
  for (auto& [name, value] : outcome.figures) {
    if (name == "failover_ms" || name == "leaderless_ms") value = std::nan("");
  }
}

}  // namespace

Outcome run_testbed(const Scenario& scenario, Fabric& fabric, const RunOptions& options) {
  const auto host = supervisor::Host::shared();
  const Settings settings = settings_of(scenario);
  const Scenario written = fitted(scenario, settings);
  Recorder recorder(written, options);
  std::unique_ptr<Clients> first_readers, clients;
  Cluster cluster(written, settings, recorder);
  std::vector<Operation> first_contents;
  if (written.workload.clients > 0) {
    first_readers = make_clients(written, settings, cluster.hosts);
    clients = make_clients(written, settings, cluster.hosts);
  }
  if (settings.has_start_up) first_contents = start_up(cluster, first_readers.get(), options);
  return Testbed(cluster, clients.get(), options, std::move(first_contents)).run(fabric);
}

}  // namespace lockstep::sim::programs
