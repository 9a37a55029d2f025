#include "sim/hosted/programs/cluster.hpp"

#include "sim/world/faults/killed.hpp"
#include "sim/world/step/run_state.hpp"

namespace lockstep::sim::programs {

void Cluster::begin_phase(Phase phase, Simulator& simulator, Clients* clients) {
  RunState& state = simulator.run();
  recorder.begin(state, phase != Phase::test);
  site.emplace(Site{scenario, settings, hosts, recorder, simulator, state, phase, elapsed});
  for (Server& server : servers) server.begin_phase(elapsed);
  const std::uint32_t nodes = state.endpoints.nodes;
  while (servers.size() < nodes)
    servers.emplace_back(*site, state.id(static_cast<std::uint32_t>(servers.size())));
  for (std::uint32_t index = 0; clients != nullptr && index < state.endpoints.clients; ++index) {
    if (index == seats.size()) seats.emplace_back(*site, state.id(nodes + index));
    seats[index].begin_phase(*clients);
  }
}

void Cluster::end_phase() {
  RunState& state = site->run;
  elapsed = state.now.since_start();
  recorder.end_start_up();
  state.stopped = true;
}

Outcome PhaseLogic::simulate_phase(const Scenario& scenario, Fabric& fabric,
                                   const RunOptions& options) {
  try {
    return simulate(scenario, fabric, options, *this);
  } catch (...) {
    cluster_.recorder.flush(1, Instant());
    throw;
  }
}

void PhaseLogic::step_node(std::uint32_t node, Instant clock, const Event<NodeAlphabet>& event,
                           Effects<NodeAlphabet>& effects) {
  cluster_.show_machines(state().steps - 1);
  cluster_.servers[node].step(clock, event, effects);
  cluster_.report_progress();
  cluster_.recorder.end_node_step(node, role(node));
}

void PhaseLogic::step_client(NodeId client, const Event<ClientAlphabet>& event,
                             Effects<ClientAlphabet>& effects) {
  cluster_.seats[client.value() - client_base - 1].step(event, effects);
  cluster_.report_progress();
}

// The leader is the running server with the most traffic, or the first of several such servers.
std::string_view PhaseLogic::role(std::uint32_t node) const {
  const auto rank = [&](std::size_t other) {
    const Computer& computer = cluster_.servers[other].computer();
    return std::pair(computer.is_running(), computer.recent_traffic());
  };
  if (!cluster_.servers[node].computer().is_running())
    return state().faults.is(node, condition::killed) ? "down" : "starting";
  for (std::size_t other = 0; other < cluster_.servers.size(); ++other) {
    if (other < node ? rank(other) >= rank(node) : rank(other) > rank(node)) return "follower";
  }
  return "leader";
}

bool PhaseLogic::power_failure(std::uint32_t node, bool torn) {
  cluster_.show_machines(state().steps);
  return cluster_.servers[node].power_failure(torn);
}

void PhaseLogic::wipe(std::uint32_t node) {
  cluster_.show_machines(state().steps);
  cluster_.servers[node].lose_disk();
}

void PhaseLogic::stall_disk(std::uint32_t node, bool stalls) {
  cluster_.servers[node].computer().stall_disk(simulator().clock(node) + cluster_.elapsed, stalls);
  state().faults.world().order(node, "wake");
}

void PhaseLogic::jump_wall_clock(std::uint32_t node, Duration by) {
  cluster_.servers[node].computer().jump_wall_clock(by);
  state().faults.world().order(node, "wake");
}

}  // namespace lockstep::sim::programs
