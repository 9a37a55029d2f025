// Cluster: the lockstepd processes of a run, from their folders to their end, and the faults that
// they and the links between them suffer. Every process it starts is gone when it is.
#pragma once

#include <functional>
#include <memory>
#include <string>
#include <vector>

#include "clients/cpp/remote_client.hpp"
#include "node/harness/fault_injection.hpp"
#include "node/harness/node_process.hpp"
#include "node/harness/ports.hpp"
#include "node/harness/protocols/protocol.hpp"
#include "sim/real/run.hpp"

namespace lockstep::processes {

// Nodes by place, from 0.
class Cluster {
 public:
  // `died`: is told of a node that ended by itself.
  using Died = std::function<void(const sim::Violation&)>;
  Cluster(Clock& clock, Protocol& protocol, const sim::Scenario& scenario,
          const real::Placement& placement, Died died);

  // Starts all that are not `down` in the scenario. They answer, and have taken what they are
  // told, when it returns. Throws std::runtime_error with a sentence when they do not.
  void start();
  [[nodiscard]] NodeProcess& operator[](std::uint32_t node) { return *nodes_[node]; }
  [[nodiscard]] std::uint32_t size() const { return static_cast<std::uint32_t>(nodes_.size()); }
  [[nodiscard]] std::vector<node::Server> servers() const;
  // Asks all who answer for their status and events.
  void ask();

  void crash(std::uint32_t node);
  void launch(std::uint32_t node);
  void resume(std::uint32_t node);
  // As in FaultInjection. A node that does not answer now is told when it does again.
  void inject(std::uint32_t node, const std::string& key, double value);
  void set_links(const sim::Links& links, bool calm);

  // What nodes did that none may do: ended by themselves, did not end, refused what they were told.
  [[nodiscard]] const std::vector<sim::Violation>& violations() const { return violations_; }
  void look_for_dead();

  // The run is over: hears what the nodes have still to say, stops them, and reads their disks.
  void finish(Instant ended);

 private:
  void configure(std::uint32_t node, std::size_t& ready);
  void tell_faults(std::uint32_t node);
  void stop(Instant ended);
  void broken(std::uint32_t node, Instant at, std::string text);

  Clock& clock_;
  Protocol& protocol_;
  const sim::Scenario& scenario_;
  const Died died_;
  Ports ports_;  // two a node: for its peers, for its API
  FaultInjection injection_;
  std::vector<Home> homes_;
  std::vector<std::unique_ptr<NodeProcess>> nodes_;
  std::vector<sim::Violation> violations_;
  bool over_ = false;
};

}  // namespace lockstep::processes
