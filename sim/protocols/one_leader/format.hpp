// The scenario format of the store, the election and the message log on the same nodes: config has
// a part for each, and says how they are joined. All nodes are members, for good.
#pragma once

#include <cstdint>

#include "core/advanced_bully/config.hpp"
#include "core/lamport/config.hpp"
#include "sim/protocols/raft/clients.hpp"
#include "sim/scenario/formats.hpp"

namespace lockstep::sim::one_leader {

struct JointSettings {
  bool leads_all = true;
  bool follower_reads = false;
  std::uint32_t level = raft::fencing_level;  // at first
  friend bool operator==(const JointSettings&, const JointSettings&) = default;
};

struct Plan {
  JointSettings joint;
  StoreConfig store;
  advanced_bully::Config election;
  lamport::Config messages;
};

[[nodiscard]] ProtocolFormat format();
[[nodiscard]] Plan plan_of(const Scenario& scenario);

}  // namespace lockstep::sim::one_leader
