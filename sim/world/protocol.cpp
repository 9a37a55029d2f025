#include "sim/world/protocol.hpp"

#include <memory>

#include "sim/world/encoded_machine.hpp"
#include "sim/world/fabric/fabric.hpp"
#include "sim/world/replayed_cluster.hpp"

namespace lockstep::sim {

std::unique_ptr<EncodedMachine> encoded_machine_for(const Protocol& protocol,
                                                    const Scenario& scenario) {
  if (protocol.make_machine != nullptr) return protocol.make_machine(scenario);
  std::unique_ptr<EncodedMachine> machine;
  protocol.run(scenario, *make_loop_fabric(scenario), {.listener = {}, .encoded = &machine});
  return machine;
}

std::unique_ptr<ReplayedCluster> replayed_cluster_for(const Protocol& protocol,
                                                      const Scenario& scenario) {
  if (protocol.make_replay != nullptr) return protocol.make_replay(scenario);
  std::unique_ptr<ReplayedCluster> cluster;
  protocol.run(scenario, *make_loop_fabric(scenario), {.listener = {}, .replay = &cluster});
  return cluster;
}

bool serve_factory_options(const Scenario& scenario, const RunOptions& options,
                           EncodedMachineFactory make_machine, ReplayFactory make_replay) {
  if (options.encoded != nullptr) *options.encoded = make_machine(scenario);
  if (options.replay != nullptr) *options.replay = make_replay(scenario);
  return options.encoded != nullptr || options.replay != nullptr;
}

}  // namespace lockstep::sim
