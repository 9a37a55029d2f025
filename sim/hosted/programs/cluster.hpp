// The machines of a run. They go on from one phase to the next, although each phase is a simulation
// of its own that starts at time 0.
#pragma once

#include <deque>
#include <optional>

#include "sim/hosted/programs/client_seat.hpp"
#include "sim/hosted/programs/server.hpp"
#include "sim/hosted/programs/simulation.hpp"

namespace lockstep::sim::programs {

struct Cluster {
  // The arguments outlive the cluster.
  Cluster(const Scenario& written, const Settings& config, Recorder& trace)
      : scenario(written), settings(config), recorder(trace) {}
  Cluster(const Cluster&) = delete;
  Cluster& operator=(const Cluster&) = delete;
  ~Cluster();

  // Without clients, their machines stay idle. The clients outlive the cluster.
  void begin_phase(Phase phase, Simulator& simulator, Clients* clients);
  void end_phase();

  // For the run's ServerObserver, if it has one. The first throws if the run is interrupted.
  void report_progress();
  void show_machines(std::uint64_t steps_so_far, bool is_end = false);

  const Scenario& scenario;
  const Settings& settings;
  Recorder& recorder;
  Hosts hosts = hosts_of(scenario, settings);
  std::optional<Site> site = {};
  Duration elapsed = {};  // in the earlier phase
  std::deque<Server> servers = {};
  std::deque<ClientSeat> seats = {};
};

// What every phase does with the simulator's calls.
class PhaseLogic : public RunLogic {
 protected:
  explicit PhaseLogic(Cluster& cluster) : cluster_(cluster) {}
  ~PhaseLogic() = default;

  // If the run is refused or interrupted, the listener gets the logs before the error goes on.
  [[nodiscard]] Outcome simulate_phase(const Scenario& scenario, Fabric& fabric,
                                       const RunOptions& options);

  void step_node(std::uint32_t node, Instant clock, const Event<NodeAlphabet>& event,
                 Effects<NodeAlphabet>& effects) override;
  void step_client(NodeId client, const Event<ClientAlphabet>& event,
                   Effects<ClientAlphabet>& effects) override;
  [[nodiscard]] std::string_view role(std::uint32_t node) const final;
  bool power_failure(std::uint32_t node, bool torn) final;
  void wipe(std::uint32_t node) final;
  void stall_disk(std::uint32_t node, bool stalls) final;
  void jump_wall_clock(std::uint32_t node, Duration by) final;

  [[nodiscard]] RunState& state() const { return cluster_.site->run; }
  [[nodiscard]] Simulator& simulator() const { return cluster_.site->simulator; }

  Cluster& cluster_;
};

}  // namespace lockstep::sim::programs
