// The scenario format of the store, the election and the message log on the same nodes: config has
// a part for each, and says how they are joined. The store decides who the members are.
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
  Duration write_every = {};                  // 0: no ServiceClients
  friend bool operator==(const JointSettings&, const JointSettings&) = default;
};

struct Plan {
  JointSettings joint;
  StoreConfig store;
  advanced_bully::Config election;
  lamport::Config messages;
};

[[nodiscard]] ProtocolFormat format();
// Without the rules that the format takes from other protocols.
[[nodiscard]] RuleTable rule_table();
[[nodiscard]] Plan plan_of(const Scenario& scenario);
// The scenario as that service alone would have it, with the store's initial members.
[[nodiscard]] Scenario service_scenario(const Scenario& scenario, const char* service);

}  // namespace lockstep::sim::one_leader
