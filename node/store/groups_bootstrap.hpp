// How a cluster of many groups begins on real nodes.
//
// Its id is even, so every member knows from the first configuration on that its keys are not in
// the store. The store's one key is the Founding, which whoever is first writes there.
//
// A cluster that is sharded later keeps its odd id, and has the Founding in kv::Handover.
#pragma once

#include <string_view>
#include <vector>

#include "core/groups/replica_policy.hpp"
#include "core/kv/store.hpp"
#include "core/raft/configuration.hpp"
#include "node/config/groups.hpp"

namespace lockstep::node {

[[nodiscard]] constexpr bool has_groups(raft::ClusterId id) {
  return id != raft::ClusterId() && id.value() % 2 == 0;
}

// Whether clients' keys are in groups, as far as this replica of the store knows.
[[nodiscard]] inline bool is_sharded(raft::ClusterId id, const kv::Store& store) {
  return has_groups(id) || store.handover().is_frozen();
}

inline constexpr const char* founding_key = "groups";
// The file in a data directory that keeps a copy of the Founding.
inline constexpr const char* first_map = "first_map";
// The file that `restore` and `recover` leave in a data directory (restored_layout.hpp).
inline constexpr const char* restored_file = "restored";

struct Founding {
  groups::ShardMap map;
  Seats nodes;
  static constexpr std::string_view name = "founding";
  static constexpr void fields(auto& self, auto&& visit) {
    visit("map", self.map);
    visit("nodes", self.nodes);
  }
  friend bool operator==(const Founding&, const Founding&) = default;
};

// REQUIRES: config.is_on(), and a node.
[[nodiscard]] Founding founding_of(const GroupsConfig& config, const Seats& nodes);
// The policy of a cluster that has none yet.
[[nodiscard]] groups::ReplicaPolicy initial_policy(const GroupsConfig& config,
                                                   const Founding& founding);
// The request that gives a plain cluster those groups, with all keys in one of them.
[[nodiscard]] kv::HandoverStep conversion_to(const GroupsConfig& config, const Seats& nodes);

}  // namespace lockstep::node
