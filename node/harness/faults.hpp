// Applies faults to lockstepd processes. The simulator's injector (sim/world/faults/injector.hpp)
// decides their times and targets. sim/real/features.cpp lists the supported faults.
#pragma once

#include <set>
#include <string>
#include <vector>

#include "node/harness/clock.hpp"
#include "node/harness/cluster.hpp"
#include "sim/world/channels.hpp"
#include "sim/world/faults/injector.hpp"
#include "sim/world/recovery.hpp"

namespace lockstep::processes {

// REQUIRES: lockstepd supports all faults of the scenario. The arguments outlive this object.
class Faults final : private sim::Faultable {
 public:
  // Changes the links of `channels`, and reports each disturbance to `recovery`.
  Faults(const sim::Scenario& scenario, Clock& clock, Protocol& protocol, Cluster& cluster,
         sim::Channels& channels, sim::Recovery& recovery);

  void begin();  // at time 0: plans them all
  void end() { over_ = true; }

  [[nodiscard]] const std::vector<sim::TracedFault>& told() const { return told_; }
  // What happened to a node without a fault.
  void tell(sim::TracedFault fault) { told_.push_back(std::move(fault)); }
  [[nodiscard]] const std::set<std::string>& witnesses() const { return injector_.witnesses(); }
  [[nodiscard]] bool is_even() const { return injector_.is_even(); }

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
  sim::Channels& channels_;
  sim::Recovery& recovery_;
  std::vector<sim::TracedFault> told_;
  const sim::FaultInjector::Listener listener_;
  sim::FaultInjector injector_;
  bool over_ = false;
};

}  // namespace lockstep::processes
