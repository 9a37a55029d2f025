// The phases before time 0: the preparation of the nodes' folders, and the start of the cluster.
// They have no faults, a fast network and disks without delay.
#pragma once

#include <vector>

#include "sim/hosted/programs/cluster.hpp"

namespace lockstep::sim::programs {

// Starts the servers, runs the commands of `once`, waits for a read and flushes the disks. Returns
// the writes that explain the first contents. `clients` may be null, and otherwise outlives the
// cluster. Throws ScenarioError.
[[nodiscard]] std::vector<Operation> start_up(Cluster& cluster, Clients* clients,
                                              const RunOptions& options);

}  // namespace lockstep::sim::programs
