// Plan: what `config` and `setup` of a scenario with many groups say.
// docs/protocols/sharded_raft_scenarios.md has the keys.
#pragma once

#include <cstdint>
#include <memory>
#include <vector>

#include "core/groups/config.hpp"
#include "core/groups/shard_map.hpp"
#include "sim/protocols/groups/store_model.hpp"
#include "sim/protocols/groups/teams.hpp"
#include "sim/scenario/reader.hpp"

namespace lockstep::sim::sharded {

using groups::GroupId;

struct PlannedChange {
  Instant at;
  groups::Wish wish;
};

// Every node also runs a replica of the system group (member.hpp).
struct SystemSetup {
  std::optional<Duration> upgrade_at;  // the cluster begins at level 4
  std::optional<Duration> shard_at;    // the cluster begins as a plain one
  std::optional<Duration> lease_ttl, keys_expire_within;
  bool maintenance = false;  // maintenance.hpp
  std::optional<Duration> healthy_within = {};
  std::uint32_t final_level = groups::one_store_level;  // after upgrade_at
  friend bool operator==(const SystemSetup&, const SystemSetup&) = default;
};

struct Setup {
  std::vector<PlannedChange> changes;
  std::uint32_t watchers = 0;  // visitors.hpp
  bool leases = false;
  std::uint32_t rooms = 0;  // meetings.hpp
  std::optional<SystemSetup> system = {};
  bool backups = false;    // backups.hpp
  kv::Amount limits = {};  // limited_writers.hpp
  Teams teams = {};
};

struct Plan {
  groups::Config node;
  groups::ShardMap map;              // the first one, without its numbers
  std::uint32_t even_shards = 0;     // > 0: the map lacks them; so many divide the workload's keys
  std::vector<NodeId> coordinators;  // whom clients ask
  Setup setup;
  // The checker updates it, and backups are compared with it. Null if the setup needs none.
  std::shared_ptr<StoreModel> model = {};
  bool names_level = false;  // the scenario sets config.level
};

// These refuse what is wrong, with its place. Without a map, names of groups are not looked up.
[[nodiscard]] Plan read_plan(Reader& config, std::uint32_t nodes);
[[nodiscard]] Setup read_setup(Reader& setup, const groups::ShardMap* map, std::uint32_t nodes);

// With its shards and its setup.
[[nodiscard]] Plan plan_of(const Scenario& scenario);
[[nodiscard]] std::uint32_t rooms_of(const Scenario& scenario);
[[nodiscard]] Teams teams_of(const Scenario& scenario);
[[nodiscard]] std::vector<NodeId> coordinators_of(const Scenario& scenario);

}  // namespace lockstep::sim::sharded
