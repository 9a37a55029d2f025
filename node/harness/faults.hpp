// Faults on real nodes: which of them these can suffer, and what it is that then happens to them.
//
// When they strike, whom they hit and what their end undoes are the rules of the simulator
// (sim/world/faults/injector.hpp). A further kind has a line in faults.cpp, or this does not
// compile.
#pragma once

#include <set>
#include <string>
#include <vector>

#include "node/harness/client_network.hpp"
#include "node/harness/clock.hpp"
#include "node/harness/cluster.hpp"
#include "sim/world/faults/injector.hpp"
#include "sim/world/recovery.hpp"

namespace lockstep::processes {

struct RealFault {
  std::string why_not = {};     // the fault is the simulator's alone; empty where it is not
  std::string difference = {};  // what is not as in the simulator, if anything
};
[[nodiscard]] RealFault real_fault(const sim::FaultAction& action);

// REQUIRES: nodes can suffer all faults of the scenario. All that is given outlives it.
class Faults final : private sim::Faultable {
 public:
  // `links`: changes them. `recovery`: learns of each disturbance.
  Faults(const sim::Scenario& scenario, Clock& clock, Protocol& protocol, Cluster& cluster,
         sim::Links& links, ClientNetwork& network, sim::Recovery& recovery);

  void begin();  // at time 0: plans them all
  void end() { over_ = true; }

  [[nodiscard]] const std::vector<sim::TracedFault>& told() const { return told_; }
  // What happened to a node without a fault.
  void tell(sim::TracedFault fault) { told_.push_back(std::move(fault)); }
  [[nodiscard]] const std::set<std::string>& witnesses() const { return injector_.witnesses(); }

 private:
  [[nodiscard]] Instant now() const override { return clock_.now(); }
  void at(Instant when, std::function<void()> what) override;
  void disturbed() override { recovery_.disturbed(clock_.now()); }
  [[nodiscard]] std::vector<sim::NodeView> views() const override;
  [[nodiscard]] bool is_up(std::uint32_t node) const override { return cluster_[node].is_up(); }

  bool crash(std::uint32_t node, bool torn) override;  // SIGKILL
  void restart(std::uint32_t node) override;           // with the same data folder
  void pause(std::uint32_t node) override;             // SIGSTOP
  void resume(std::uint32_t node) override;            // SIGCONT
  void order(std::uint32_t node, const std::string& verb) override;
  void measure(std::uint32_t node, const sim::Measure& found) override;
  void slow_disk(std::uint32_t node, std::optional<Duration> latency) override;
  void links_changed(bool calm) override;

  const sim::Scenario& scenario_;
  Clock& clock_;
  Protocol& protocol_;
  Cluster& cluster_;
  ClientNetwork& network_;
  sim::Links& links_;
  sim::Recovery& recovery_;
  sim::Bursts bursts_;  // none strikes a real node
  std::vector<sim::TracedFault> told_;
  const sim::FaultInjector::Listener listener_;
  sim::FaultInjector injector_;
  bool over_ = false;
};

}  // namespace lockstep::processes
