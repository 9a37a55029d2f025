// A hosted protocol: one whose machines are type-erased (machine.hpp). Its Definition lives as long
// as the program. A Session lasts for one run, creates the machines and checks their steps.
#pragma once

#include <any>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "sim/check/checked_rules.hpp"
#include "sim/check/history.hpp"
#include "sim/hosted/machine.hpp"
#include "sim/scenario/protocol_description.hpp"

namespace lockstep::sim {
class Remarks;
class RemoteChecks;
struct Outcome;
struct Protocol;
struct Scenario;
}  // namespace lockstep::sim

namespace lockstep::hosted {

// What a program's library does about checks that change the nodes. See changing_checks.hpp.
struct CheckGuard {
  enum class Mode : std::uint8_t { off, watch, undo };
  Mode mode = Mode::off;
  std::uint64_t effort = 0;              // about the number of values that it may examine
  std::vector<std::string> checks = {};  // whose changes it undoes
};

struct NodeChange {
  std::string check, field;
  bool only_fills_in = false;  // the check has inserted a default or filled a cache
};

struct SessionOptions {
  std::uint32_t nodes = 1;
  std::string config = "{}";                // from Definition::read_config
  bool checks = true;                       // false on a real node: only make() is called
  bool traced = false;                      // state_text() will be called after every step
  const sim::Scenario* scenario = nullptr;  // null outside the simulator
  bool real_time = false;                   // steps follow the wall clock instead of one another
  bool clients = false;  // the machines are the protocol's own clients, and not its nodes
  // See isolation/shared_state_check.hpp.
  bool is_recorded = false;  // the steps will be replayed, so earlier runs must leave no trace
  bool is_replay = false;
  bool is_directed = false;  // a search or a schedule chooses the steps
  // One place for all sessions of a run: those of its nodes, its clients and its replays. The
  // Definition decides what to keep there.
  std::shared_ptr<std::any> shared = std::make_shared<std::any>();
  CheckGuard guard = {};
};

struct MachineOptions {
  NodeId node;
  std::uint64_t seed = 0;     // differs for each node and each start
  std::string config = "{}";  // the session's, unless the node has settings of its own
  std::string folder = {};    // if Description::folders is set
};

struct ClusterView {
  std::vector<const Machine*> machines;            // by node, from 0; null if down or paused
  std::vector<std::vector<std::uint32_t>> groups;  // of running nodes that reach one another
};

// A session outlives its machines. `now` is the time of the run, whatever a node's clock shows.
// The second copy that the fault `twins` adds is made, but not reported to the other functions.
class Session {
 public:
  virtual ~Session() = default;

  [[nodiscard]] virtual std::unique_ptr<Machine> make(const MachineOptions& options) = 0;

  // Called between make() and the machine's first step.
  virtual void started(Instant /*now*/, NodeId, const std::vector<Payload>& /*records*/) {}
  virtual void stepped(Instant /*now*/, NodeId, const Machine&, const Event&, const Effects&) {}
  virtual void crashed(Instant /*now*/, NodeId, const Machine&) {}
  // The node is a traitor or a twin from now on. It may not have started yet.
  virtual void corrupted(NodeId) {}
  // Liveness: returns a condition that must hold eventually but does not hold now. The simulator
  // measures `recovers_within` with it, and reports it if it comes back after that time.
  [[nodiscard]] virtual std::optional<sim::Violation> unsettled(Instant /*now*/,
                                                                const ClusterView&) {
    return std::nullopt;
  }
  // Called once at the end, unless a machine has failed.
  virtual void finished(Instant /*now*/, const ClusterView&) {}
  // Called last in a simulation, to add a history or reasons, or to make a pass undecided.
  virtual void amend(sim::Outcome&) {}

  // For the exhaustive search, as in sim::Checker. A fork only checks, and is shown clones of this
  // session's machines. Null if the session cannot be forked.
  [[nodiscard]] virtual std::unique_ptr<Session> fork() { return nullptr; }
  [[nodiscard]] virtual sim::CheckedRules checked_rules() const { return {}; }
  [[nodiscard]] virtual std::string history() const { return {}; }

  // In a replay of journals, the node was shut down on purpose. No invariant needs to survive that.
  virtual void stopped(Instant now, NodeId node, const Machine& machine) {
    crashed(now, node, machine);
  }

  // Appends the probable mistakes that the run has revealed. They do not change its verdict.
  virtual void add_warnings(std::vector<std::string>& /*warnings*/) const {}

  // For a fork, as in sim::Checker.
  [[nodiscard]] virtual sim::RemoteChecks* remote_checks() { return nullptr; }
  // For a fork that is discarded afterwards. Adds to `violations`, as in sim::Checker.
  virtual void judge_liveness(Instant now, const ClusterView& cluster) {
    if (auto found = unsettled(now, cluster)) violations.push_back(*std::move(found));
  }

  // As add_warnings(), for remarks that have a kind.
  virtual void add_remarks(sim::Remarks& /*remarks*/) const {}
  // After finished(): at most one change for each check, as far as SessionOptions::guard saw them.
  [[nodiscard]] virtual std::vector<NodeChange> node_changes() const { return {}; }

  // The session's results. The driver removes the violations that it has reported.
  std::vector<sim::Violation> violations;
  std::vector<std::string> covered;                     // of Description::coverage
  std::vector<std::pair<std::string, double>> metrics;  // of Description::metrics; default 0
  std::vector<std::pair<std::string, std::vector<double>>> distributions;  // default empty

  // The driver sets this to the time of the run before each step, for checks that are part of it.
  Instant step_time;

  // The metrics that include an interval which is still open at the end of the run.
  struct OpenMetric {
    std::string name;
    bool is_overdue = true;  // otherwise it is a lower bound only if the run ends in an outage
  };
  std::vector<OpenMetric> open_metrics;
};

// Returns the record for sim::add_protocol, which the caller may adjust, and keeps the definition.
// Throws std::invalid_argument if the description is not valid.
[[nodiscard]] sim::Protocol protocol_of(std::shared_ptr<const Definition> definition);

// Null if the scenario's protocol is not hosted.
[[nodiscard]] const Definition* definition_of(const sim::Scenario& scenario);
// The result of read_config for one node, or with `nobody` for the scenario as a whole.
[[nodiscard]] std::string config_of(const sim::Scenario& scenario, NodeId node = nobody);

}  // namespace lockstep::hosted
