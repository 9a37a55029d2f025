// LocalReplicas: what a coordinator may conclude from the replicas on its own member.
#pragma once

#include <cstdint>
#include <map>

#include "core/groups/node.hpp"

namespace lockstep::node {

class LocalReplicas {
 public:
  // Whether the replica has been up to date at some time since it started. Until then, it may lack
  // keys that have existed for a long time. Call this also whenever the replica commits entries.
  bool has_caught_up(const groups::Node& node, groups::GroupId group);

  // The size of all keys, with one copy of each moving shard. Leaving the other copy out takes a
  // walk over its keys, so the copy is included if the total is no more than `harmless` even then.
  [[nodiscard]] std::uint64_t key_bytes(const groups::Node& node, std::uint64_t harmless);

 private:
  std::map<groups::GroupId, FolderId> caught_up_;
  std::uint64_t walked_bytes_ = 0;
  Instant next_walk_;
};

}  // namespace lockstep::node
