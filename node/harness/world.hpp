// ProcessWorld: one run of a scenario against lockstepd processes on loopback addresses.
//
// One thread: clients, faults and questions to the nodes. Time 0 is when every node answers and its
// links are as the scenario wants them; the nodes' own timers have run since their start, so there
// may be a leader by then.
#pragma once

#include <memory>
#include <vector>

#include "node/harness/client_network.hpp"
#include "node/harness/clients.hpp"
#include "node/harness/cluster.hpp"
#include "node/harness/faults.hpp"
#include "node/harness/protocols/protocol.hpp"
#include "sim/real/run.hpp"
#include "sim/world/outcome.hpp"
#include "sim/world/run_check.hpp"

namespace lockstep::processes {

// The counterpart of real::run for lockstepd. Throws ScenarioError and real::RunFailed.
[[nodiscard]] real::Result run_on_lockstepd(const sim::Scenario& scenario,
                                            const real::Placement& placement,
                                            const sim::Listener& listener);

class ProcessWorld {
 public:
  ProcessWorld(const sim::Scenario& scenario, const real::Placement& placement,
               const sim::Listener& listener);

  // Throws std::runtime_error with a sentence when the cluster cannot be started.
  sim::Outcome run();

 private:
  void tick();
  void look_at_states();
  [[nodiscard]] sim::EndpointSet answering();
  void list_checks(sim::Outcome& outcome) const;
  void follow_service();
  void look_for_agreement();
  [[nodiscard]] bool stable_for_long_enough() const;
  [[nodiscard]] sim::Outcome judge();
  void write_trace(std::vector<sim::TracedStep> steps,
                   const std::vector<sim::Violation>& violations);

  const sim::Scenario& scenario_;
  const sim::Listener& listener_;
  net::asio::io_context io_;
  Clock clock_{io_};
  const std::unique_ptr<Protocol> protocol_;
  Cluster cluster_;
  ClientNetwork network_;
  sim::Recovery recovery_;
  sim::ServiceTimeline timeline_;
  Faults faults_;
  Clients clients_;
  sim::RunCheck claims_{scenario_, protocol_->fields()};
  Instant ended_;
  bool over_ = false, stopped_early_ = false;
};

}  // namespace lockstep::processes
