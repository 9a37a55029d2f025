// What an operator chooses about many groups (docs/how-to/shard.md). All but the last four count
// when the cluster is founded, and must then be the same on every member.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "core/base/strong.hpp"

namespace lockstep::node {

struct GroupsConfig {
  std::uint32_t count = 0;                             // g1 and so on, whose shards come by weight
  std::map<std::string, std::string> shards;           // the group of each, by its first key
  std::map<std::string, std::vector<NodeId>> members;  // of some groups; the others are dealt
  std::uint32_t replicas = 3;
  std::uint64_t split_bytes = std::uint64_t{64} * 1024 * 1024;
  std::uint64_t piece_bytes = std::uint64_t{32} * 1024;
  std::uint64_t move_bytes_per_s = std::uint64_t{128} * 1024 * 1024;
  std::vector<std::string> hold;
  bool is_coordinator = false;  // by lockstepd's flag

  [[nodiscard]] bool is_on() const { return count > 0 || !shards.empty(); }
};

[[nodiscard]] bool is_group_name(const std::string& name);

}  // namespace lockstep::node
