// What the world needs of a protocol P and of its watch, each with the sentence that whoever
// forgets it reads; and bases for those that lack a part.
//
// The watch stands outside the machines, sees every step and judges what they do. It believes none.
//
// Each run has its own instance of P, so a function of P may be static or not. The exhaustive
// search may call make(), role(), state_text() and spell_out() on several threads at once.
//
// hooks.hpp has the optional members.
#pragma once

#include <cstdint>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <type_traits>
#include <utility>
#include <vector>

#include "core/base/machine.hpp"
#include "sim/check/history.hpp"
#include "sim/scenario/scenario.hpp"
#include "sim/world/no_client.hpp"

namespace lockstep::sim {

// How a node appears in traces, and to faults that target a role.
struct RoleView {
  std::string_view role;
  std::uint64_t term = 0;    // term or epoch; 0 where there is none
  std::uint64_t commit = 0;  // commit index; 0 where there is none
};

template <class Machine>
struct Cluster;

// What a protocol inherits that has no clients, keeps nothing on disk and is told nothing.
struct PlainProtocol : WithoutClients {
  static std::vector<std::vector<Nothing>> initial_records(const Scenario&) { return {}; }
  static std::optional<Nothing> tell(std::string_view) { return std::nullopt; }
};

// What a watch inherits. A member of its own hides the one here.
class PlainWatch {
 public:
  static constexpr bool judges_quiet = false;
  void started(Instant, NodeId, const auto&) {}
  void crashed(Instant, NodeId, const auto&) {}
  void judge_quiet(Instant, const auto&) {}
  void finished(Instant, const auto&) {}
  [[nodiscard]] bool take_change() { return std::exchange(changed_, false); }
  [[nodiscard]] std::optional<Instant> leader_since() const { return std::nullopt; }
  [[nodiscard]] std::vector<Violation>& violations() { return violations_; }
  void add_witnesses(std::set<std::string>&) const {}
  void add_figures(std::vector<std::pair<std::string, double>>&) const {}

 protected:
  bool changed_ = false;  // since the last take_change()
  std::vector<Violation> violations_;
};

// The instance for a part of the simulator that is constructed without one.
template <class P>
P& stateless_protocol() {
  static_assert(std::is_empty_v<P>, "P has data members, so pass the run's instance of P");
  static P stateless;
  return stateless;
}

template <class P>
concept HasMachine = Machine<typename P::Machine>;
template <class P>
concept HasConfig = requires(P& protocol, const Scenario& scenario) {
  { protocol.config(scenario) } -> std::convertible_to<typename P::Config>;
};
template <class P>
concept MakesMachines = requires(P& protocol, const Scenario& scenario,
                                 const typename P::Config& config) {
  {
    protocol.make(NodeId(), scenario, config, std::uint64_t())
    } -> std::same_as<typename P::Machine>;
};
template <class P>
concept HasDisks = requires(P& protocol, const Scenario& scenario) {
  protocol.initial_records(scenario)[0][0];
};
template <class P>
concept ShowsMachines = requires(P& protocol, const typename P::Machine& machine) {
  { protocol.role(machine) } -> std::same_as<RoleView>;
  { protocol.state_text(machine) } -> std::convertible_to<std::string>;
};
template <class P>
concept KnowsVerbs = requires(P& protocol, std::string_view verb) {
  { *protocol.tell(verb) } -> std::convertible_to<typename P::Machine::Alphabet::Request>;
};
template <class P>
concept SaysWhetherClients = requires {
  typename P::Client;
  { P::has_clients } -> std::convertible_to<bool>;
};
template <class P>
concept MakesClients = requires(P& protocol, const std::vector<NodeId>& servers,
                                const Scenario& scenario, HistoryOperation& operation,
                                const typename P::Client::Alphabet::Reply& reply) {
  {
    protocol.make_client(NodeId(), servers, scenario, std::uint64_t())
    } -> std::same_as<typename P::Client>;
  protocol.operation(operation);
  protocol.close(operation, reply);
};

template <class P>
concept WatchesSteps = requires(typename P::Watch& watch, const typename P::Machine& machine,
                                const Event<typename P::Machine::Alphabet>& event,
                                const Effects<typename P::Machine::Alphabet>& effects,
                                const std::vector<typename P::Machine::Alphabet::Record>& records) {
  watch.started(Instant(), NodeId(), records);
  watch.stepped(Instant(), NodeId(), machine, event, effects);
  watch.crashed(Instant(), NodeId(), machine);
};
template <class P>
concept JudgesAgreement = requires(typename P::Watch& watch,
                                   const Cluster<typename P::Machine>& cluster) {
  { watch.take_change() } -> std::convertible_to<bool>;
  { watch.settled(cluster) } -> std::convertible_to<bool>;
  { P::Watch::judges_quiet } -> std::convertible_to<bool>;
  watch.judge_quiet(Instant(), cluster);
  watch.finished(Instant(), cluster);
};
template <class P>
concept TellsFindings = requires(typename P::Watch& watch, std::set<std::string>& witnesses,
                                 std::vector<std::pair<std::string, double>>& figures) {
  { watch.violations() } -> std::same_as<std::vector<Violation>&>;
  { watch.leader_since() } -> std::same_as<std::optional<Instant>>;
  watch.add_witnesses(witnesses);
  watch.add_figures(figures);
};

// All of it. Where something is missing, the compiler says what.
template <class P>
constexpr bool is_simulated() {
  static_assert(HasMachine<P>,
                "P::Machine is the type of a machine: copied, compared, and stepped with "
                "step(now, event, effects) (core/base/machine.hpp)");
  static_assert(HasConfig<P>, "P::config(scenario) reads the P::Config of a run");
  static_assert(!HasMachine<P> || !HasConfig<P> || MakesMachines<P>,
                "P::make(node, scenario, config, seed) makes a P::Machine; the seed differs for "
                "each node and each of its starts");
  static_assert(
      HasDisks<P>,
      "P::initial_records(scenario) gives what is on each node's disk at first; who keeps "
      "nothing there inherits PlainProtocol");
  static_assert(!HasMachine<P> || ShowsMachines<P>,
                "P::role(machine) gives a RoleView, P::state_text(machine) its state in a line");
  static_assert(!HasMachine<P> || KnowsVerbs<P>,
                "P::tell(verb) gives the request behind a verb of a scenario, or nothing");
  static_assert(SaysWhetherClients<P>,
                "P::Client and P::has_clients: who has none inherits WithoutClients");
  if constexpr (SaysWhetherClients<P>) {
    static_assert(!P::has_clients || MakesClients<P>,
                  "P::make_client(id, servers, scenario, seed) makes a client, P::operation(wish) "
                  "what it is asked, P::close(operation, reply) writes down what it was told");
  }
  static_assert(!HasMachine<P> || WatchesSteps<P>,
                "P::Watch has started(now, node, records), stepped(now, node, machine, event, "
                "effects) and crashed(now, node, machine)");
  static_assert(!HasMachine<P> || JudgesAgreement<P>,
                "P::Watch says whether something changed that agreement depends on, take_change(), "
                "and whether the live nodes agree, settled(cluster); judges_quiet, "
                "judge_quiet(now, cluster) and finished(now, cluster) come from PlainWatch");
  static_assert(!HasMachine<P> || TellsFindings<P>,
                "P::Watch tells violations(), leader_since(), add_witnesses(set) and "
                "add_figures(list); PlainWatch has all four");
  return HasMachine<P> && HasConfig<P> && MakesMachines<P> && HasDisks<P> && ShowsMachines<P> &&
         KnowsVerbs<P> && SaysWhetherClients<P> && WatchesSteps<P> && JudgesAgreement<P> &&
         TellsFindings<P>;
}

}  // namespace lockstep::sim
