#include "sim/hosted/programs/start_up.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <memory>
#include <set>

#include "core/text/to_text.hpp"
#include "sim/hosted/server_observer.hpp"
#include "sim/scenario/document.hpp"
#include "sim/world/step/run_state.hpp"

namespace lockstep::sim::programs {
namespace {

constexpr Duration between_looks = milliseconds(1);
// A client may be unable to read a key that does not exist yet.
constexpr Duration wait_for_service = seconds(5), wait_for_silence = seconds(1);

// The machines of the scenario, with nothing that happens to them.
Scenario idle_scenario(const Scenario& scenario) {
  Scenario idle;
  idle.file = scenario.file;
  idle.protocol = scenario.protocol;
  idle.format = scenario.format;
  idle.nodes = scenario.nodes;
  idle.seed = scenario.seed;
  idle.duration = seconds(365 * 86'400);  // the phases have limits of their own
  idle.workload.clients = scenario.workload.clients;
  idle.workload.operations = 0;
  return idle;
}

class EarlyPhase : public PhaseLogic {
 public:
  void run() {
    RunOptions options;
    options.digest = options.keep_history = false;
    (void)simulate_phase(scenario_, *make_loop_fabric(scenario_), options);
  }

 protected:
  explicit EarlyPhase(Cluster& cluster)
      : PhaseLogic(cluster), scenario_(idle_scenario(cluster.scenario)) {}
  ~EarlyPhase() = default;

  [[nodiscard]] virtual bool has_ended() = 0;
  void judge(Outcome& /*outcome*/) final {}
  void look() {
    cluster_.report_progress();
    if (has_ended()) return cluster_.end_phase();
    state().faults.world().at(state().now + between_looks, [this] { look(); });
  }

  Scenario scenario_;
};

// A node's folder after `prepare`.
struct Prepared {
  std::uint64_t inputs = 0;        // a digest
  std::optional<DiskImage> image;  // none if the commands need other nodes
  std::set<std::string> unmodelled = {};
};

// Runs `prepare` with a fixed seed, so that the result can serve every run of a campaign.
class Preparation final : public EarlyPhase {
 public:
  explicit Preparation(Cluster& cluster) : EarlyPhase(cluster) { scenario_.seed = 0; }

 private:
  void begin(Simulator& simulator) override {
    cluster_.begin_phase(Phase::preparation, simulator, nullptr);
    state().faults.world().at(state().now, [this] { look(); });
  }
  // No packet leaves a machine.
  void step_node(std::uint32_t node, Instant clock, const Event<NodeAlphabet>& event,
                 Effects<NodeAlphabet>& effects) override {
    PhaseLogic::step_node(node, clock, event, effects);
    std::erase_if(effects, [](const auto& one) {
      return !std::holds_alternative<SetTimer<MachineTimer>>(one);
    });
  }
  bool has_ended() override {
    bool all = true;
    for (Server& server : cluster_.servers) {
      if (server.is_prepared() || server.computer().has_used_network()) continue;
      server.check_start(std::nullopt);
      all = false;
    }
    return all;
  }
};

std::uint64_t inputs_of_preparation(const Cluster& cluster, NodeId node) {
  const Launch launch =
      launch_of(cluster.scenario, cluster.settings, node, cluster.settings.node(node).program);
  const Json whole = Json::parse(cluster.scenario.resolved);
  Json config = whole.value("config", Json::object());
  for (const char* key : {"breaks", "files_from"}) config.erase(key);
  Digest digest;
  digest.bytes(Json{config, whole.value("servers", Json()), cluster.settings.addresses.size(),
                    cluster.scenario.nodes}
                   .dump());
  for (const InitialFile& file : launch.files) {
    digest.bytes(file.path);
    digest.bytes(file.contents);
  }
  return digest.value();
}

// Keeps the folders of the latest scenario that this thread has run.
const std::map<NodeId, Prepared>& prepared_folders(Cluster& cluster, const RunOptions& options) {
  thread_local std::map<NodeId, Prepared> kept;
  std::map<NodeId, Prepared> wanted;
  for (std::uint32_t number = 1; number <= cluster.scenario.nodes; ++number) {
    if (!cluster.settings.node(NodeId(number)).program.prepare.empty())
      wanted[NodeId(number)].inputs = inputs_of_preparation(cluster, NodeId(number));
  }
  const auto is_same = [](const auto& a, const auto& b) {
    return a.first == b.first && a.second.inputs == b.second.inputs;
  };
  if (std::ranges::equal(wanted, kept, is_same)) return kept;
  kept.clear();
  if (wanted.empty()) return kept;
  RunOptions only_logs;
  only_logs.listener = options.listener;
  if (auto* const observer = cluster.recorder.server_observer()) only_logs.observers = {observer};
  Recorder recorder(cluster.scenario, only_logs);
  Cluster own(cluster.scenario, cluster.settings, recorder);
  Preparation(own).run();
  cluster.recorder.take_news(recorder);
  for (auto& [node, prepared] : wanted) {
    Computer& computer = own.servers[node.value() - 1].computer();
    if (computer.has_used_network()) continue;
    prepared.image = computer.disk().image();
    for (const auto& [predicate, machines] : recorder.unmodelled_predicates()) {
      if (machines.contains(node)) prepared.unmodelled.insert(predicate);
    }
  }
  return kept = std::move(wanted);
}

class StartUp final : public EarlyPhase {
 public:
  StartUp(Cluster& cluster, Clients* clients, const std::map<NodeId, Prepared>& prepared)
      : EarlyPhase(cluster), clients_(clients), prepared_(prepared) {
    if (clients != nullptr) keys_ = clients->keys();
    if (!keys_.empty() && !reads_all()) keys_.resize(1);
  }

  std::vector<Operation> first_contents;

 private:
  enum class Stage : std::uint8_t { starting, once, reading, flushing };

  [[nodiscard]] bool reads_all() const { return reads_first_contents(*cluster_.settings.client); }

  void begin(Simulator& simulator) override {
    cluster_.begin_phase(Phase::start_up, simulator, clients_);
    for (const auto& [node, prepared] : prepared_) {
      if (prepared.image) cluster_.servers[node.value() - 1].load_prepared(*prepared.image);
      for (const std::string& predicate : prepared.unmodelled)
        cluster_.recorder.unmodelled(node, predicate);
    }
    state().faults.world().at(state().now, [this] { look(); });
  }

  void enter(Stage stage) {
    stage_ = stage;
    since_ = state().now;
  }

  bool has_ended() override {
    Server& first = cluster_.servers.front();
    for (Server& server : cluster_.servers) server.check_start(std::nullopt);
    const bool are_ready = std::ranges::all_of(cluster_.servers, &Server::is_ready);
    if (stage_ == Stage::starting && are_ready) {
      enter(Stage::once);
      if (!first.has_run_once()) state().faults.world().order(0, once_verb);
    }
    const Duration timeout = cluster_.settings.nodes.front().start_timeout;
    if (stage_ == Stage::once && first.has_run_once()) {
      enter(Stage::reading);
      simulator().release_clients();
    } else if (stage_ == Stage::once && state().now - since_ > timeout) {
      first.refuse("once", "has not finished 'once' after " + to_text(timeout),
                   "correct the command, or raise start_timeout");
    }
    if (stage_ == Stage::reading && has_read(timeout)) enter(Stage::flushing);
    // A packet that is still on its way at the end is lost.
    if (stage_ != Stage::flushing || !are_ready ||
        (cluster_.recorder.has_packets_in_flight() && state().now - since_ < wait_for_silence))
      return false;
    for (Server& server : cluster_.servers) server.computer().make_durable();
    return true;
  }

  // Reads one key after the other, and repeats a read that fails.
  bool has_read(Duration timeout) {
    const std::vector<HistoryOperation>& history = state().load.history();
    std::vector<Operation>& script = scenario_.workload.script;
    if (history.size() < script.size() || state().recovery.open > 0) return false;
    if (!history.empty() && history.back().outcome == HistoryOperation::Outcome::ok) {
      for (Operation& write :
           reads_all() ? clients_->writes_behind(history.back()) : std::vector<Operation>())
        first_contents.push_back(std::move(write));
      ++keys_read_;
      since_ = state().now;
    } else if (!history.empty() &&
               state().now - since_ > (reads_all() ? timeout : wait_for_service)) {
      if (!reads_all()) return true;
      throw ScenarioError(cluster_.scenario.file, {}, "config.client.first_contents",
                          fmt::format("the read of {} has kept failing for {} ({}); check the "
                                      "client's 'get', or raise start_timeout",
                                      history.back().key, to_text(timeout), history.back().reason));
    }
    if (keys_read_ == keys_.size()) return true;
    Operation& read = script.emplace_back();
    read.verb = "get";
    read.key = keys_[keys_read_];
    simulator().begin_scripted(script.size() - 1);
    return false;
  }

  Clients* clients_;
  const std::map<NodeId, Prepared>& prepared_;
  Stage stage_ = Stage::starting;
  Instant since_;
  std::vector<std::string> keys_;
  std::size_t keys_read_ = 0;
};

}  // namespace

std::vector<Operation> start_up(Cluster& cluster, Clients* clients, const RunOptions& options) {
  StartUp phase(cluster, clients, prepared_folders(cluster, options));
  phase.run();
  return std::move(phase.first_contents);
}

}  // namespace lockstep::sim::programs
