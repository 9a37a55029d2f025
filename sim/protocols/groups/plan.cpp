#include "sim/protocols/groups/plan.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <string>

#include "core/agenda/records.hpp"
#include "core/groups/founding.hpp"
#include "core/groups/system_group.hpp"
#include "core/kv/actions.hpp"
#include "sim/protocols/raft/format.hpp"
#include "sim/scenario/parse_parts.hpp"

namespace lockstep::sim::sharded {
namespace {

constexpr std::uint64_t most_groups = 4096, most_teams = 4096;

raft::Config read_raft(Reader& config) {
  Reader raft = config.object("raft");
  for (const char* key : {"members", "named", "consent_every", "reads", "lease_margin_percent",
                          "sessions", "session_idle", "max_answer_bytes"}) {
    if (raft.has(key))
      raft.need(key).fail_at_key(
          "only the protocols raft and store support this key; leave it out");
  }
  return read_raft_config(raft).raft;
}

std::vector<NodeId> read_members(const Value& list, std::uint32_t nodes, std::uint32_t servers) {
  std::vector<NodeId> members;
  for (const Value& item : list.items()) {
    const NodeId node = read_node(item, nodes);
    if (node.value() > servers)
      item.fail("is one of the coordinators, which host no group; name a node with a lower number");
    if (std::count(members.begin(), members.end(), node) > 0)
      item.fail("is a member already; name each once");
    members.push_back(node);
  }
  if (members.empty()) list.fail("a group needs a member; name one, or leave the list out");
  return members;
}

void read_groups(Reader& config, std::uint32_t nodes, std::uint32_t servers,
                 groups::ShardMap& map) {
  const std::uint64_t replicas = config.integer("replicas", std::min(3U, servers), 1, servers);
  const auto members_in = [&](const std::optional<Value>& list) {
    return list ? read_members(*list, nodes, servers) : std::vector<NodeId>();
  };
  const auto add = [&](groups::Group group) {
    map.groups[GroupId(static_cast<std::uint32_t>(map.groups.size() + 1))] = std::move(group);
  };
  const auto given = config.take("groups");
  if (!given || !given->json().is_object()) {
    const std::uint64_t count = given ? given->integer(1, most_groups) : 2;
    for (std::uint64_t i = 1; i <= count; ++i) add({fmt::format("g{}", i), {}});
  } else {
    for (const auto& [label, value] : given->members()) {
      if (label == "map")
        value.fail_at_key("is the group that holds the shard map; choose another name");
      Reader group = value.object();
      add({label, members_in(group.take("members")), group.boolean("joined", true)});
      group.finish();
    }
    const auto is_joined = [](const auto& one) { return one.second.joined; };
    if (std::none_of(map.groups.begin(), map.groups.end(), is_joined))
      given->fail("no group is joined, so none could hold a key; join one");
  }
  map.groups[groups::map_group] = {"map", members_in(config.take("map_members")), false};
  groups::deal(map, roster_of(servers).nodes(), replicas);
}

GroupId read_group(const Value& value, const groups::ShardMap* map) {
  if (map == nullptr) return GroupId(value.string().empty() ? 0 : 1);
  std::vector<std::string> labels;
  for (const auto& [id, group] : map->groups) {
    if (id != groups::map_group) labels.push_back(group.label);
  }
  return GroupId(static_cast<std::uint32_t>(value.choice(labels) + 1));
}

void read_shards(Reader& config, Plan& plan) {
  const auto given = config.take("shards");
  if (!given || !given->json().is_object()) {
    const std::uint64_t usual = plan.map.groups.size() - 1;
    plan.even_shards =
        static_cast<std::uint32_t>(given ? given->integer(1, groups::most_shards) : usual);
    return;
  }
  for (const auto& [first, group] : given->members()) {
    if (first.size() > kv::longest_key || plan.map.shards.size() == groups::most_shards)
      group.fail_at_key(
          fmt::format("at most {} shards are allowed, with keys of at most {} bytes; shorten it",
                      groups::most_shards, kv::longest_key));
    plan.map.shards[first] = {read_group(group, &plan.map), {}};
  }
  if (!plan.map.shards.contains(""))
    given->fail(R"(no shard covers the lowest keys; add one that begins at "")");
}

std::vector<GroupId> joined_groups(const groups::ShardMap& map) {
  std::vector<GroupId> joined;
  for (const auto& [id, group] : map.groups) {
    if (group.joined) joined.push_back(id);
  }
  return joined;
}

void divide_keys(Plan& plan, std::uint32_t keys) {
  std::vector<std::string> sorted;
  for (std::uint32_t key = 1; key <= keys; ++key) sorted.push_back(fmt::format("k{}", key));
  std::sort(sorted.begin(), sorted.end());
  const std::vector<GroupId> joined = joined_groups(plan.map);
  const auto key_at = [&](std::uint64_t shard) { return sorted[shard * keys / plan.even_shards]; };
  for (std::uint32_t shard = 0; shard < plan.even_shards; ++shard) {
    std::string first = shard == 0 ? "" : key_at(shard);
    // More shards than keys: between a key and its lists.
    if (shard > 0 && first == key_at(shard - 1)) first += fmt::format(".{:05}", shard);
    plan.map.shards[first] = {joined[shard % joined.size()], {}};
  }
}

// Each team's calendars become a shard. The keys after all calendars keep their group.
void place_teams(groups::ShardMap& map, std::uint32_t teams) {
  if (teams == 0) return;
  const std::vector<GroupId> joined = joined_groups(map);
  std::string after_calendars(agenda::calendars_prefix);
  ++after_calendars.back();
  map.shards[after_calendars] = {joined.front(), {}};
  for (std::uint32_t team = 0; team < teams; ++team) {
    const std::string first = std::string(agenda::calendars_prefix) + team_prefix(team);
    map.shards[first] = {joined[team % joined.size()], {}};
  }
}

Teams read_teams(Reader& setup) {
  const Teams teams{static_cast<std::uint32_t>(setup.integer("teams", 0, 0, most_teams)),
                    setup.ratio("across_teams", {})};
  if (!teams.across.never() && teams.count < 2)
    setup.fail("across_teams", "needs at least two teams; set setup.teams to 2 or more");
  return teams;
}

std::string read_boundary(const Value& value) {
  std::string key = value.string();
  if (key.empty() || key.size() > kv::longest_key)
    value.fail(fmt::format("expected a key of 1 to {} bytes", kv::longest_key));
  return key;
}

// Here the map group may be named as well.
template <class Wish>
Wish read_replica(const Value& node, Reader& line, const groups::ShardMap* map,
                  std::uint32_t nodes) {
  const Value group = line.need("of");
  return {group.string() == "map" ? groups::map_group : read_group(group, map),
          read_node(node, nodes)};
}

groups::Wish read_wish(Reader& line, const groups::ShardMap* map, std::uint32_t nodes) {
  std::vector<groups::Wish> said;
  if (const auto key = line.take("move"))
    said.emplace_back(groups::MoveShard{key->string(), read_group(line.need("to"), map)});
  if (const auto key = line.take("split"))
    said.emplace_back(groups::SplitShard{read_boundary(*key)});
  if (const auto key = line.take("merge"))
    said.emplace_back(groups::MergeShards{read_boundary(*key)});
  if (const auto group = line.take("join"))
    said.emplace_back(groups::JoinGroup{read_group(*group, map)});
  if (const auto group = line.take("leave"))
    said.emplace_back(groups::LeaveGroup{read_group(*group, map)});
  if (line.boolean("balance", false)) said.emplace_back(groups::Balance{});
  if (const auto node = line.take("add_replica"))
    said.emplace_back(read_replica<groups::AddReplica>(*node, line, map, nodes));
  if (const auto node = line.take("remove_replica"))
    said.emplace_back(read_replica<groups::RemoveReplica>(*node, line, map, nodes));
  line.finish();
  if (said.size() != 1)
    line.fail(
        "expected one of move, split, merge, join, leave, balance, add_replica and remove_replica");
  return said.front();
}

SystemSetup read_system(const Value& value) {
  Reader system = value.object();
  const auto duration = [&](const char* key) {
    const auto given = system.take(key);
    return given ? std::optional(given->duration()) : std::nullopt;
  };
  SystemSetup read{duration("upgrade_at"), duration("shard_at"), duration("lease_ttl"),
                   duration("keys_expire_within")};
  read.maintenance = system.boolean("maintenance", false);
  read.healthy_within = duration("healthy_within");
  if (read.healthy_within && !read.maintenance)
    system.fail("healthy_within", R"(is checked by the operator; add "maintenance": true)");
  if (read.lease_ttl && !kv::is_well_formed(kv::GrantLease{*read.lease_ttl}))
    system.fail("lease_ttl", "must be longer than 0 and at most a year");
  system.finish();
  return read;
}

bool uses_level_5(const Setup& setup) {
  for (const PlannedChange& change : setup.changes) {
    if (groups::needs_one_store_level(change.wish)) return true;
  }
  return setup.system || setup.backups || setup.limits != kv::Amount{};
}

bool books_meetings(const Workload& workload) {
  return std::any_of(workload.mix.begin(), workload.mix.end(),
                     [](const auto& one) { return one.first == "meet" && one.second > 0; });
}

Setup read_setup_of(const Scenario& scenario, const groups::ShardMap* map) {
  const Document document = Document::from_text(scenario.file, scenario.setup);
  Reader setup(document);
  return read_setup(setup, map, scenario.nodes);
}

Plan read_config_of(const Scenario& scenario) {
  const Document document = Document::from_text(scenario.file, scenario.config);
  Reader config(document);
  return read_plan(config, scenario.nodes);
}

}  // namespace

Plan read_plan(Reader& config, std::uint32_t nodes) {
  Plan plan;
  groups::Config& node = plan.node;
  node.raft = read_raft(config);
  plan.names_level = config.has("level");
  // Level 5 changes which partitions stop writes, so a released scenario must stay at level 4.
  node.level = static_cast<std::uint32_t>(
      config.integer("level", raft::revisions_level, raft::revisions_level, raft::newest_level));
  node.piece_bytes = config.size("piece_bytes", node.piece_bytes);
  if (node.piece_bytes == 0 || node.piece_bytes > kv::page_bytes)
    config.fail("piece_bytes", "must be from 1 B to 4 MiB");
  node.move_bytes_per_s = config.size("move_bytes_per_s", 0);
  node.spreads_leaders = config.boolean("spread_leaders", true);
  node.limits.sessions =
      static_cast<std::uint32_t>(config.integer("max_sessions", node.limits.sessions, 1, 1U << 20));
  node.limits.answer_bytes = config.size("max_answer_bytes", node.limits.answer_bytes);
  const auto alone = static_cast<std::uint32_t>(config.integer("coordinators", 0, 0, nodes - 1));
  for (std::uint32_t n = alone == 0 ? 1 : nodes - alone + 1; n <= nodes; ++n)
    plan.coordinators.emplace_back(n);
  read_groups(config, nodes, nodes - alone, plan.map);
  node.map_members = plan.map.groups[groups::map_group].members;
  node.nodes = roster_of(nodes - alone).nodes();
  node.watch_bytes = config.size("watch_bytes", node.watch_bytes);
  plan.map.split_bytes = config.size("split_bytes", 0);
  read_shards(config, plan);
  config.finish();
  return plan;
}

Setup read_setup(Reader& setup, const groups::ShardMap* map, std::uint32_t nodes) {
  Setup read{{},
             static_cast<std::uint32_t>(setup.integer("watchers", 0, 0, 100)),
             setup.boolean("leases", false),
             static_cast<std::uint32_t>(setup.integer("rooms", 20, 1, 10000))};
  read.teams = read_teams(setup);
  read.backups = setup.boolean("backups", false);
  read.limits = {static_cast<std::uint64_t>(setup.integer("store_bytes", 0, 0, 1'000'000)),
                 static_cast<std::uint64_t>(setup.integer("token_bytes", 0, 0, 1'000'000))};
  std::vector<PlannedChange>& changes = read.changes;
  if (const auto list = setup.take("changes")) {
    for (const Value& item : list->items()) {
      Reader line = item.object();
      const Instant at = Instant() + line.need("at").duration();
      if (!changes.empty() && at < changes.back().at)
        line.fail("at", "is earlier than the previous change; list the changes in order of time");
      changes.push_back({at, read_wish(line, map, nodes)});
    }
  }
  if (const auto system = setup.take("system")) read.system = read_system(*system);
  setup.finish();
  return read;
}

Plan plan_of(const Scenario& scenario) {
  Plan plan = read_config_of(scenario);
  if (plan.even_shards > 0) divide_keys(plan, std::max(scenario.workload.keys, 1U));
  plan.setup = read_setup_of(scenario, &plan.map);
  if (plan.even_shards > 0) place_teams(plan.map, plan.setup.teams.count);
  // Unless a level is under test, a booking costs as many bytes as in a new cluster.
  plan.node.always_packs =
      !plan.names_level && !plan.setup.system && books_meetings(scenario.workload);
  if (uses_level_5(plan.setup))
    plan.node.level = std::max(plan.node.level, groups::one_store_level);
  if (auto& system = plan.setup.system) {
    if (system->maintenance) plan.node.level = std::max(plan.node.level, raft::redundancy_level);
    system->final_level = plan.node.level;
    if (system->upgrade_at) plan.node.level = raft::revisions_level;
    if (system->shard_at) groups::begin_with_conversion(plan.map);
  }
  plan.node.backup_timeout = plan.node.patience() * 2;
  if (plan.setup.backups || plan.setup.limits != kv::Amount{})
    plan.model = std::make_shared<StoreModel>(plan.setup.limits);
  return plan;
}

std::uint32_t rooms_of(const Scenario& scenario) { return read_setup_of(scenario, nullptr).rooms; }

Teams teams_of(const Scenario& scenario) { return read_setup_of(scenario, nullptr).teams; }

std::vector<NodeId> coordinators_of(const Scenario& scenario) {
  return read_config_of(scenario).coordinators;
}

}  // namespace lockstep::sim::sharded
