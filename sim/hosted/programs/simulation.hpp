// The boundary between the simulator's templates, which take long to compile, and the logic of a
// run of whole programs. Nodes are counted from 0.
#pragma once

#include <cstdint>
#include <string_view>

#include "sim/hosted/programs/messages.hpp"
#include "sim/world/outcome.hpp"
#include "sim/world/real_nodes.hpp"

namespace lockstep::sim {
struct DiskFaults;
struct RunState;
}  // namespace lockstep::sim

namespace lockstep::sim::programs {

class Simulator {
 public:
  [[nodiscard]] virtual RunState& run() = 0;
  [[nodiscard]] virtual DiskFaults& disk_faults(std::uint32_t node) = 0;
  [[nodiscard]] virtual bool is_paused(std::uint32_t node) const = 0;
  // The node's monotonic clock, which drifts but never jumps.
  [[nodiscard]] virtual Instant clock(std::uint32_t node) const = 0;
  // The clients and their workload wait for this call.
  virtual void release_clients() = 0;
  // Until the next release_clients(), only begin_scripted() begins an operation.
  virtual void hold_workload() = 0;
  // Begins an operation that was appended to the workload's script.
  virtual void begin_scripted(std::size_t line) = 0;

 protected:
  ~Simulator() = default;
};

class RunLogic {
 public:
  // The simulator lives until simulate() returns.
  virtual void begin(Simulator& simulator) = 0;

  virtual void step_node(std::uint32_t node, Instant clock, const Event<NodeAlphabet>& event,
                         Effects<NodeAlphabet>& effects) = 0;
  virtual void step_client(NodeId client, const Event<ClientAlphabet>& event,
                           Effects<ClientAlphabet>& effects) = 0;
  [[nodiscard]] virtual std::string_view role(std::uint32_t node) const = 0;

  virtual bool power_failure(std::uint32_t node, bool torn) = 0;  // true if writes were lost
  virtual void wipe(std::uint32_t node) = 0;
  virtual void stall_disk(std::uint32_t node, bool stalls) = 0;
  virtual void jump_wall_clock(std::uint32_t node, Duration by) = 0;

  // At the end of the run, before the verdict.
  virtual void judge(Outcome& outcome) = 0;

 protected:
  ~RunLogic() = default;
};

// The logic computes the digest, so `options.digest` must be false.
[[nodiscard]] Outcome simulate(const Scenario& scenario, Fabric& fabric, const RunOptions& options,
                               RunLogic& logic);

}  // namespace lockstep::sim::programs
