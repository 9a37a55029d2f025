// FaultInjector: lets the faults of a scenario strike and end, whatever protocol the nodes run.
//
// Whom a fault hits is decided when it strikes. Its end undoes what that strike still holds: who
// was restarted, resumed or healed since, or struck anew, is left alone.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <tuple>
#include <utility>
#include <vector>

#include "core/base/random.hpp"
#include "sim/scenario/fault_spec.hpp"
#include "sim/scenario/scenario.hpp"
#include "sim/world/faults/bursts.hpp"
#include "sim/world/faults/faultable.hpp"
#include "sim/world/faults/links.hpp"
#include "sim/world/faults/triggers.hpp"
#include "sim/world/trace/step.hpp"

namespace lockstep::sim {

class FaultLimiter;

class FaultInjector {
 public:
  using Listener = std::function<void(TraceLine&&)>;  // empty where nobody reads a trace
  // All that is given outlives it. Real nodes suffer what a Faultable does; the rest of the faults
  // is refused before they are started.
  FaultInjector(const Scenario& scenario, Endpoints endpoints, Faultable& world, Links& links,
                Bursts& bursts, const Listener& listener);
  FaultInjector(const Scenario& scenario, Endpoints endpoints, FaultableSimulation& world,
                Links& links, Bursts& bursts, const Listener& listener);

  void begin();  // plans every strike
  [[nodiscard]] bool none_ahead() const { return ahead_ == 0 && !triggers_.may_fire(world_.now()); }
  [[nodiscard]] const Triggers& triggers() const { return triggers_; }
  void changed(const NodeChange& change);  // plans the strikes that wait for it
  // Injects the fault now. `it` is the node whose step has triggered it.
  void strike(const Fault& fault, NodeId it = nobody);

  // What the world tells of a node: it is about to start, which comes to nothing where this is
  // true; it did start; its disk was to fail a sync, which ends now.
  bool interrupts_start(std::uint32_t node);
  void started(std::uint32_t node);
  void sync_fails(std::uint32_t node);

  // What it asks.
  [[nodiscard]] bool is(std::uint32_t node, const Condition& condition) const;
  [[nodiscard]] bool anybody_is(const Condition& condition) const;
  // Whether no message, clock and disk suffers from a fault that lasts; cuts are not looked at.
  [[nodiscard]] bool is_even() const;
  [[nodiscard]] const std::set<std::string>& witnesses() const { return witnesses_; }
  // What faults met, for coverage: their kind, and the role and phase of whom they hit.
  using Met = std::tuple<std::string, std::string_view, std::string_view>;
  [[nodiscard]] const std::map<Met, std::uint64_t>& met() const { return met_; }

  // What strikes are made of.
  [[nodiscard]] Faultable& world() { return world_; }
  [[nodiscard]] FaultableSimulation& simulation();
  [[nodiscard]] Links& links() { return links_; }
  [[nodiscard]] Bursts& bursts() { return bursts_; }
  [[nodiscard]] Random& random() { return random_; }
  [[nodiscard]] FaultLimiter* limiter() { return limiter_.get(); }  // null without limits
  // Removes the nodes that the scenario's limits protect from the action. False if that was all.
  [[nodiscard]] bool admit(const FaultAction& action, EndpointSet& who);
  // The fault's "for", within the limits. A random one is chosen again at each call.
  [[nodiscard]] std::optional<Duration> duration_of(const Fault& fault);
  [[nodiscard]] Duration time_left() const;  // until the end of the scenario
  [[nodiscard]] bool is_node(std::uint32_t endpoint) const { return endpoint < endpoints_.nodes; }
  [[nodiscard]] std::string names(const std::vector<EndpointSet>& groups) const;
  void saw(const char* witness) { witnesses_.insert(witness); }
  [[nodiscard]] bool is_traced() const { return listener_ != nullptr; }  // else tell() does nothing
  void tell(std::string_view kind, std::string text, const EndpointSet& who);
  // Something else that a fault does, later.
  void at(Instant when, std::function<void()> what);
  // In place of the next start of a node, and of the end of its next sync.
  void at_start(std::uint32_t node, std::function<void()> what) {
    at_start_.insert_or_assign(node, std::move(what));
  }
  void start_as_usual(std::uint32_t node) { at_start_.erase(node); }
  void at_sync(std::uint32_t node, std::function<void()> what) {
    at_sync_.insert_or_assign(node, std::move(what));
  }

  // A node is in a condition from a strike until it is relieved of it, or that is forgotten because
  // it is over by itself.
  void put(std::uint32_t node, const Condition& condition);
  void relieve(std::uint32_t node, const Condition& condition);
  void forget(std::uint32_t node, const Condition& condition);
  // Whom that strike still holds. If there are any, the end of the fault disturbs them.
  [[nodiscard]] EndpointSet still(const Hold& hold);
  // These are relieved, and it is told as `before` names `after`.
  void relieve(const Hold& hold, std::string_view before, std::string_view after);

  // A fault that is not over strikes again: from here on nodes are this strike's.
  void strike_again();
  void end_after(Duration lasts, void (*end)(FaultInjector&, const Hold&), Hold hold);
  // The links and whoever is in a condition that heals; what is yet to come of a swizzle, too.
  void heal();
  [[nodiscard]] std::uint64_t strike_number() const { return strikes_; }
  [[nodiscard]] bool healed_since(std::uint64_t strike) const { return healed_at_ >= strike; }

 private:
  struct Held {
    const Condition* condition;
    std::uint64_t strike;  // the latest that brought it
  };

  void set_off(const Fault& fault, NodeId it);
  void plan_end(const Fault& fault, const std::vector<EndpointSet>& who, Hold hold);
  void note(const std::string& kind, const std::vector<NodeView>& before,
            const std::vector<EndpointSet>& who);
  [[nodiscard]] bool is_lost(std::uint32_t node) const;
  [[nodiscard]] bool takes_majority(const FaultAction& action,
                                    const std::vector<EndpointSet>& sets) const;

  const Scenario& scenario_;
  const Endpoints endpoints_;
  Faultable& world_;
  FaultableSimulation* simulation_ = nullptr;  // the same, if it is one
  Links& links_;
  Bursts& bursts_;
  const Listener& listener_;
  Random random_;
  Triggers triggers_{scenario_};
  std::map<std::pair<std::uint32_t, std::string_view>, Held> conditions_;  // by node and name
  std::map<std::uint32_t, std::function<void()>> at_start_, at_sync_;      // by node
  std::uint64_t strikes_ = 0;
  std::uint64_t healed_at_ = 0;  // the newest heal, as a strike
  std::uint64_t ahead_ = 0;      // strikes and ends that are planned
  std::set<std::string> witnesses_;
  std::map<Met, std::uint64_t> met_;
  std::shared_ptr<FaultLimiter> limiter_;
};

}  // namespace lockstep::sim
