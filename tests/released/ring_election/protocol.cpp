// The ring election as earlier releases of `lockstep new` connected it to the simulator. Code like
// this must keep compiling. docs/reference/built_in_protocols.md explains each part.
#include "sim/protocols/protocol.hpp"

#include <utility>

#include "core/ring_election/ring_election.hpp"
#include "sim/faults/described.hpp"
#include "sim/world/world.hpp"
#include "tests/released/ring_election/rules.hpp"

namespace lockstep::ring_election {
namespace {

// The keys of `config` in a scenario.
Config read_config(sim::Reader& reader) {
  Config config;
  config.heartbeat = reader.positive_duration("heartbeat", config.heartbeat);
  config.answer_timeout = reader.positive_duration("answer_timeout", config.answer_timeout);
  config.leader_timeout = reader.positive_duration("leader_timeout", config.leader_timeout);
  if (!refusal(config).empty()) reader.fail("leader_timeout", std::string(refusal(config)));
  reader.finish();
  return config;
}

Config config_of(const sim::Scenario& scenario) {
  const auto document = sim::Document::from_text(scenario.file, scenario.config);
  sim::Reader reader(document);
  return read_config(reader);
}

// The checker: observes every node's steps, checks the invariants and collects metrics.
class Watch : public sim::PlainWatch {
 public:
  static constexpr bool judges_quiet = true;
  explicit Watch(const sim::Scenario& scenario) : followed_(scenario.nodes) {}

  void stepped(Instant now, NodeId node, const RingElection& machine, const Event<Alphabet>&,
               const Effects<Alphabet>& effects) {
    for (const auto& effect : effects) messages_ += std::holds_alternative<Send<Message>>(effect);
    NodeId& followed = followed_[node.value() - 1];
    if (followed == machine.leader()) return;
    followed = machine.leader();
    changed_ = true;
    if (followed != node || node == latest_) return;
    changes_ += latest_ != nobody;
    latest_ = node;
    since_ = now;
  }
  void crashed(Instant, NodeId node, const RingElection&) {
    followed_[node.value() - 1] = nobody;
    changed_ = true;
  }

  // The live nodes agree: this is what `recovers_within` measures.
  [[nodiscard]] bool settled(const sim::Cluster<RingElection>& cluster) const {
    return !broken(cluster, {});
  }
  // Called after every change once there has been no fault for `recovers_within`.
  void judge_quiet(Instant now, const sim::Cluster<RingElection>& cluster) {
    auto violation = broken(cluster, now);
    if (violation && !std::exchange(reported_, true)) violations_.push_back(std::move(*violation));
  }

  // For `until.leader_stable_for`.
  [[nodiscard]] std::optional<Instant> leader_since() const {
    const bool leads = latest_ != nobody && followed_[latest_.value() - 1] == latest_;
    return leads ? std::optional(since_) : std::nullopt;
  }
  void add_witnesses(std::set<std::string>& witnesses) const {
    if (changes_ > 0) witnesses.insert("leader_changed");
  }
  void add_figures(std::vector<std::pair<std::string, double>>& figures) const {
    figures.emplace_back("leader_changes", static_cast<double>(changes_));
    figures.emplace_back("election_messages", static_cast<double>(messages_));
  }

 private:
  static std::optional<sim::Violation> broken(const sim::Cluster<RingElection>& cluster,
                                              Instant now) {
    for (const auto& group : cluster.groups) {
      std::vector<Believer> believers;
      for (const auto n : group)
        believers.push_back({NodeId(n + 1), cluster.machines[n]->leader()});
      if (auto violation = greatest_leads(believers, now)) return violation;
    }
    return std::nullopt;
  }

  std::vector<NodeId> followed_;  // each node's leader
  NodeId latest_;                 // the most recent leader
  Instant since_;                 // when that node became leader
  std::uint64_t changes_ = 0, messages_ = 0;
  bool reported_ = false;
};

// The types and functions that the simulator needs to run the protocol.
struct Simulated : sim::PlainProtocol {
  using Machine = RingElection;
  using Config = ring_election::Config;
  using Watch = ring_election::Watch;

  static Config config(const sim::Scenario& scenario) { return config_of(scenario); }
  static Machine make(NodeId node, const sim::Scenario& scenario, const Config& config,
                      std::uint64_t) {
    return Machine(node, scenario.nodes, config);
  }
  static sim::RoleView role(const Machine& machine) { return {.role = machine.role()}; }
  static std::string state_text(const Machine& machine) { return to_text(machine); }
};

// Fuzzer settings: how to generate a random network, and how soon a leader must be elected.
// `sketch.owes` is true if the generated scenario requires liveness.
void draw_settings(sim::Sketch& sketch) {
  const Config config;
  const Duration longest = sketch.owes ? config.answer_timeout / 3 : config.leader_timeout;
  sketch.stage.beat = config.leader_timeout;
  sketch.scenario["network"]["latency"] = sim::draw_latency_up_to(sketch.dice, longest);
  sim::draw_noise(sketch, longest);
}

std::optional<Duration> owes(const sim::Scenario& scenario, const sim::Harms& harms) {
  const Config config = config_of(scenario);
  const Duration message = sim::longest_message(scenario, false);
  const Duration round = (message + config.answer_timeout) * scenario.nodes;
  const bool in_time =
      message * 2 < config.answer_timeout && config.heartbeat + round < config.leader_timeout;
  if (!in_time || harms.one_way || scenario.network.duplicate_by > Duration(0)) return std::nullopt;
  return (config.leader_timeout + round) * 4 + harms.late;
}

sim::Attacks attacks() {
  auto survives = sim::usual({"partition", "cut", "isolate", "swizzle", "clog", "lose", "duplicate",
                              "corrupt", "reorder", "delay", "slow_link", "throttle", "pause",
                              "clock", "heal", "restart"});
  survives.push_back(sim::crash_without_disk());
  return {.survives = std::move(survives),
          .unreachable = {{"lied", "the protocol does not tolerate falsified messages"},
                          {"equivocated", "the protocol does not tolerate equivocation"},
                          {"forged", "the protocol does not tolerate forged senders"},
                          {"twins", "the protocol does not tolerate two nodes with the same ID"},
                          {"kept_silent", "the protocol assumes that every running node responds"},
                          {"replayed", "the protocol cannot detect replayed messages"}},
          .roles = {"leader", "follower", "candidate"},
          .draw_settings = draw_settings,
          .goes_on = [](const sim::Scenario& scenario,
                        std::size_t lost) { return lost < scenario.nodes; },
          .owes = owes};
}

}  // namespace
}  // namespace lockstep::ring_election

namespace lockstep::sim {

Protocol ring_election_protocol() {
  return {.format = {.name = "ring_election",
                     .read_config = [](Reader& config,
                                       std::uint32_t) { (void)ring_election::read_config(config); },
                     .read_setup = [](Reader& setup, std::uint32_t) { setup.finish(); },
                     .roles = {"leader", "follower", "candidate"},
                     .verbs = {},
                     .messages = messages_of<ring_election::Message>(),
                     .operations = {},
                     .witnesses = with_those_of_the_world({"leader_changed"}, false),
                     .rules = {"greatest leads", "recovery", "internal check"},
                     .figures = {{"leader_changes", FigureKind::count,
                                  "Number of times that another node became leader"},
                                 {"election_messages", FigureKind::count,
                                  "Number of messages sent for elections"}}},
          .run = run_in_world<ring_election::Simulated>,
          .attacks = ring_election::attacks()};
}

}  // namespace lockstep::sim
