// ReplayedCluster for the store and the groups in lockstepd.
#pragma once

#include <cstdint>
#include <memory>

#include "sim/world/replayed_cluster.hpp"

namespace lockstep::sim {

[[nodiscard]] std::unique_ptr<ReplayedCluster> replayed_store(std::uint32_t highest_node);

}  // namespace lockstep::sim
