// Protocol: all that this world knows of the protocol that its nodes run: what they are told before
// they start, what they are asked, and what can be concluded from their answers.
//
// A new one is a folder beside this file and an entry in registry.cpp.
#pragma once

#include <functional>
#include <memory>
#include <nlohmann/json_fwd.hpp>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "node/harness/events.hpp"
#include "sim/check/state_check.hpp"
#include "sim/scenario/scenario.hpp"
#include "sim/world/faults/links.hpp"
#include "sim/world/serving.hpp"
#include "sim/world/verdict.hpp"

namespace lockstep::processes {

class Clock;
class NodeProcess;
struct ClientSetting;

// Key of lockstepd (docs/reference/configuration.md) and its value as text.
using Settings = std::vector<std::pair<std::string, std::string>>;
using Names = std::set<std::string, std::less<>>;

// Something in a scenario that no lockstepd does.
struct Obstacle {
  std::string path;  // in the scenario
  std::string why;
};

// Each fault that tells a node another verb than these.
[[nodiscard]] inline std::vector<Obstacle> verbs_beyond(const sim::Scenario& scenario,
                                                        const Names& known) {
  std::vector<Obstacle> found;
  for (std::size_t i = 0; i < scenario.faults.size(); ++i) {
    const auto* told = std::get_if<sim::Tell>(&scenario.faults[i].action);
    if (told != nullptr && !known.contains(sim::key_of(*told)))
      found.push_back({"faults[" + std::to_string(i) + "]." + told->verb,
                       "this action cannot be sent to lockstepd"});
  }
  return found;
}

// Where a node lives, before its first start.
struct Home {
  std::uint32_t place = 0;  // from 0
  std::string cluster;
  std::string nodes;  // folder of all of them, which is there
  std::string data;   // folder of its own; nothing is there yet
};

// What a node last said of itself, as far as faults may know it.
struct NodeStatus {
  Instant at = Instant(INT64_MIN);  // by the node's own clock; as here: it has said nothing yet
  std::string role = "follower";
  std::uint64_t term = 0;  // the newest term or epoch it takes part in
};

// What the scenario itself, no client of it, asks of a node, and when.
struct ScheduledRequest {
  Instant at;
  std::uint32_t node = 0;  // its place, from 0
  std::size_t number = 0;  // among the protocol's
};

// One client of a scenario.
class Client {
 public:
  // Writes into the history what it was told.
  using Answer = std::function<void(sim::HistoryOperation&)>;
  using Answered = std::function<void(const Answer&)>;

  virtual ~Client() = default;
  virtual void start(const sim::HistoryOperation& operation, Answered answered) = 0;
};

// What came of a run.
struct Conclusion {
  Names witnesses;
  std::vector<sim::Violation> violations;
  std::vector<sim::TracedStep> steps;  // in order of time
  sim::Figures figures;
  sim::CheckList unjudged;  // the rules that lacked their evidence in this run
};

class Protocol {
 public:
  virtual ~Protocol() = default;

  // The scenario's config in the node's words; a key that no lockstepd has, where nothing can be
  // said in its place.
  [[nodiscard]] virtual Settings settings() const = 0;
  // The path of such a key in a scenario.
  [[nodiscard]] virtual std::string path_of(const std::string& key) const {
    return "config." + key.substr(key.find('.') + 1);
  }
  // What else of the scenario cannot be done, and what is done differently; a sentence each.
  [[nodiscard]] virtual std::vector<Obstacle> obstacles() const { return {}; }
  [[nodiscard]] virtual std::vector<std::string> differences() const { return {}; }
  // Rules that are judged, beside those of the world itself.
  [[nodiscard]] virtual const Names& rules() const = 0;
  // Witnesses that cannot be seen from outside a node, and so never count.
  [[nodiscard]] virtual const Names& unknowable() const = 0;

  // Figures of which that holds; what is claimed of them is not judged.
  [[nodiscard]] virtual Names unmeasured() const { return {}; }
  [[nodiscard]] virtual bool judges_answers() const { return false; }

  // Puts there what a node needs before its first start; what it is to be told of that.
  [[nodiscard]] virtual Settings prepare(const Home&) const { return {}; }
  // A node starts: what it said of its state before is void.
  virtual void started(std::uint32_t /*node*/) {}
  // It answers, and is ready once it has taken what it is told here. `done`: whether it took it.
  virtual void configure(NodeProcess&, std::function<void(bool)> done) { done(true); }
  virtual void stopped(std::uint32_t /*node*/) {}

  // Where nodes tell their status, and their events after the one whose number is appended.
  [[nodiscard]] virtual std::string status_target() const = 0;
  [[nodiscard]] virtual std::string events_target() const { return "/v1/events?after="; }
  virtual NodeStatus read_status(std::uint32_t node, const nlohmann::json& status, Instant at) = 0;
  // All but instant and node.
  [[nodiscard]] virtual NodeEvent read_event(const nlohmann::json& event) const = 0;
  virtual void saw(NodeEvent event) = 0;
  // For claims about states, by what the nodes last said; empty: they do not say enough.
  [[nodiscard]] virtual sim::FieldOf fields() const { return {}; }
  // Asks for what is neither status nor event, with each status.
  virtual void ask_more(NodeProcess&) {}

  // Where a scenario of the protocol may have clients.
  [[nodiscard]] virtual std::unique_ptr<Client> client(const ClientSetting&) { return nullptr; }
  [[nodiscard]] virtual std::vector<ScheduledRequest> requests() const { return {}; }
  virtual void send(const ScheduledRequest&, NodeProcess&) {}
  // Carries out a verb of the protocol, as "campaign"; false for one that it does not know.
  [[nodiscard]] virtual bool order(NodeProcess& node, const std::string& verb) = 0;
  // What the node finds from here on when it measures itself; false where no node does.
  [[nodiscard]] virtual bool measure(NodeProcess&, const sim::Measure&) { return false; }

  // Whether those who reach one another, as far as they can, have a leader whom all follow. All
  // of them have told their status.
  [[nodiscard]] virtual bool agreed(const std::vector<sim::EndpointSet>& groups) const = 0;
  // Whether the cluster serves (sim/world/serving.hpp), by what the nodes last said.
  [[nodiscard]] virtual bool serves(const std::vector<sim::EndpointSet>& groups,
                                    const sim::Links& /*links*/) const {
    return !groups.empty();
  }
  // Whether a node of these groups has a lease, even if it is cut off.
  [[nodiscard]] virtual bool may_act(const std::vector<sim::EndpointSet>& /*groups*/) const {
    return false;
  }
  virtual void complete_figures(Instant /*ended*/, const sim::ServiceTimeline&,
                                sim::Outcome&) const {}
  // Since when the only leader leads.
  [[nodiscard]] virtual std::optional<Instant> leader_since(
      const std::vector<sim::TracedFault>&) const {
    return std::nullopt;
  }

  // Who answers and reaches whom when the run is over, and when a fault last struck or ended.
  virtual void ends(const std::vector<sim::EndpointSet>& /*groups*/, Instant /*calm_since*/) {}
  // At the end of a run: each node that still answers, and then what each has on its disk.
  virtual void read_node(NodeProcess&, std::function<void()> done) { done(); }
  virtual void read_disk(const Home&, const Clock&, Instant /*ended*/) {}
  [[nodiscard]] virtual Conclusion conclude(const std::vector<sim::TracedFault>& faults,
                                            Instant ended) = 0;
  // Adds what its clients saw to that; a search that gives up makes the outcome undecided.
  virtual void judge_clients(const std::vector<sim::HistoryOperation>& /*history*/,
                             Instant /*ended*/, Conclusion&, sim::Outcome&) {}
};

// REQUIRES: the scenario outlives it. Nothing where lockstepd does not speak it.
[[nodiscard]] std::unique_ptr<Protocol> protocol_of(const sim::Scenario& scenario);
// What lockstepd speaks: "raft", …
[[nodiscard]] std::vector<std::string> protocol_names();

}  // namespace lockstep::processes
