#include "sim/protocols/groups/plan.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <string>

#include "core/agenda/records.hpp"
#include "core/groups/founding.hpp"
#include "core/groups/system_group.hpp"
#include "core/kv/actions.hpp"
#include "sim/protocols/raft/format.hpp"
#include "sim/scenario/key.hpp"
#include "sim/scenario/parse_parts.hpp"

namespace lockstep::sim::sharded {
namespace {

constexpr std::uint64_t most_groups = 4096, most_teams = 4096;

raft::Config read_raft(Reader& config) {
  Reader raft =
      key::object(config, "raft",
                  "[Raft's](protocols/raft.md) timings, protections and limits, for every group. "
                  "The keys for membership, reads and sessions are not accepted.");
  for (const char* name : {"members", "named", "consent_every", "reads", "lease_margin_percent",
                           "sessions", "session_idle", "max_answer_bytes"}) {
    key::withdraw(raft, name);
    if (raft.has(name))
      raft.need(name).fail_at_key(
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
  std::uint64_t replicas = std::min(3U, servers);
  key::read(config, "replicas", key::Integer{1, servers, "`nodes` - `coordinators`"}, replicas,
            {"Number of replicas of a group without `members`. Nodes are assigned round-robin.",
             "three, or all nodes if there are fewer"});
  const auto members_in = [&](const std::optional<Value>& list) {
    return list ? read_members(*list, nodes, servers) : std::vector<NodeId>();
  };
  const auto add = [&](groups::Group group) {
    map.groups[GroupId(static_cast<std::uint32_t>(map.groups.size() + 1))] = std::move(group);
  };
  const auto given = key::take(
      config, "groups", "number or object",
      {"The number of groups (named `g1`, `g2` and so on), or an object of named groups. Balancing "
       "gives no shards to a group that is not `joined`. Example: `{ \"users\": { \"members\": "
       "[\"n4\", \"n5\", \"n6\"] }, \"spare\": { \"joined\": false } }`.",
       "two groups"});
  if (!given || !given->json().is_object()) {
    const std::uint64_t count = given ? given->integer(1, most_groups) : 2;
    for (std::uint64_t i = 1; i <= count; ++i) add({fmt::format("g{}", i), {}});
  } else {
    for (const auto& [label, value] : given->members()) {
      if (label == "map")
        value.fail_at_key("is the group that holds the shard map; choose another name");
      Reader group = value.object();
      key::has_free_name(group, "NAME");
      std::vector<NodeId> members = members_in(
          key::take(group, "members", "list of nodes",
                    {"The nodes that hold the group's replicas.", "as many as `replicas`"}));
      bool joined = true;
      key::read(group, "joined", key::boolean, joined,
                "Whether balancing gives shards to the group.");
      add({label, std::move(members), joined});
      group.finish();
    }
    const auto is_joined = [](const auto& one) { return one.second.joined; };
    if (std::none_of(map.groups.begin(), map.groups.end(), is_joined))
      given->fail("no group is joined, so none could hold a key; join one");
  }
  map.groups[groups::map_group] = {
      "map",
      members_in(key::take(config, "map_members", "list of nodes",
                           {"A list of the members of the group `map`.", "as for `replicas`"})),
      false};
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
  const auto given =
      key::take(config, "shards", "number or object",
                {"The number of shards, which divide the workload's keys and are distributed over "
                 "the joined groups. Alternatively, an object that maps each shard's first key to "
                 "its group. Example: `{ \"\": \"events_a_m\", \"n\": \"events_n_z\" }`.",
                 "one per group"});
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
  Teams teams{};
  key::read(setup, "teams", key::Integer{0, most_teams}, teams.count,
            "Number of teams. Each has its own `keys` people and `rooms` rooms, whose names begin "
            "with `t1.`, `t2.` and so on. Unless `config.shards` is an object, each team's "
            "calendars form a shard, and these shards are dealt to the joined groups in turn. "
            "Without teams, one shard holds all calendars.");
  key::read(setup, "across_teams", key::ratio, teams.across,
            "Share of the meetings whose guests belong to another team, such as `\"10 %\"`. The "
            "room always belongs to the organizer's team.");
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
  const Value group = key::need(line, "of", key::string,
                                {"The group that gains or loses the replica.",
                                 "required with `add_replica` and `remove_replica`"});
  return {group.string() == "map" ? groups::map_group : read_group(group, map),
          read_node(node, nodes)};
}

groups::Wish read_wish(Reader& line, const groups::ShardMap* map, std::uint32_t nodes) {
  std::vector<groups::Wish> said;
  if (const auto key = key::take(line, "move", key::string, "Moves the shard that holds this key."))
    said.emplace_back(groups::MoveShard{
        key->string(),
        read_group(key::need(line, "to", key::string,
                             {"The group to which the shard moves.", "required with `move`"}),
                   map)});
  if (const auto key = key::take(line, "split", "key", "Splits a shard at this key."))
    said.emplace_back(groups::SplitShard{read_boundary(*key)});
  if (const auto key =
          key::take(line, "merge", "key",
                    "Merges the shard that begins at this key into the previous shard."))
    said.emplace_back(groups::MergeShards{read_boundary(*key)});
  if (const auto group = key::take(line, "join", key::string,
                                   "This group joins and receives a share of the shards."))
    said.emplace_back(groups::JoinGroup{read_group(*group, map)});
  if (const auto group =
          key::take(line, "leave", key::string, "This group leaves and gives its shards away."))
    said.emplace_back(groups::LeaveGroup{read_group(*group, map)});
  bool balance = false;
  key::read(line, "balance", key::boolean, balance, "Balances the shards across the groups.");
  if (balance) said.emplace_back(groups::Balance{});
  if (const auto node = key::take(line, "add_replica", key::string, "This node gets a replica."))
    said.emplace_back(read_replica<groups::AddReplica>(*node, line, map, nodes));
  if (const auto node =
          key::take(line, "remove_replica", key::string, "This node loses its replica."))
    said.emplace_back(read_replica<groups::RemoveReplica>(*node, line, map, nodes));
  line.finish();
  if (said.size() != 1)
    line.fail(
        "expected one of move, split, merge, join, leave, balance, add_replica and remove_replica");
  return said.front();
}

SystemSetup read_system(const Value& value) {
  Reader system = value.object();
  SystemSetup read;
  key::read(system, "upgrade_at", key::duration, read.upgrade_at,
            "The cluster starts at level 4, and an operator raises it at this time to "
            "`config.level`, or to 5 if that is lower.");
  key::read(system, "shard_at", key::duration, read.shard_at,
            "The cluster starts unsharded. From this time on, an operator asks to [shard "
            "it](how-to/shard.md#shard-a-running-cluster). All keys then move to the group of the "
            "first shard; other entries of `config.shards` are ignored.");
  key::read(system, "lease_ttl", key::positive_duration, read.lease_ttl,
            "One more client puts keys under leases with this TTL and lets them expire.");
  key::read(system, "keys_expire_within", key::duration, read.keys_expire_within,
            "Longest time for which a key may outlive its lease, even during faults.");
  key::read(system, "maintenance", key::boolean, read.maintenance,
            "If `true`, an operator restarts, wipes, adds, removes or replaces the next member as "
            "soon as the cluster [reports healthy](how-to/operate.md#check-the-redundancy). The "
            "replica controller keeps at least three replicas of each group. Selects level 6, and "
            "needs three or more nodes and no coordinators. The members' health reports are read "
            "directly, not sent as messages.");
  key::read(system, "healthy_within", key::duration, read.healthy_within,
            "Longest time for which that operator may have to wait, even during faults.");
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
  key::read(config, "level", key::Integer{raft::revisions_level, raft::newest_level}, node.level,
            "Cluster feature level. From level 5, every write needs the `map` group. Real nodes "
            "run a scenario of level 4 at level 7. A `setup` that uses a feature of a higher level "
            "selects that level. Without this key and without `setup.system`, a mix with `meet` "
            "writes the [packed entries](protocols/sharded_raft.md#packed-entries) of level 7.");
  key::read(config, "piece_bytes", key::size, node.piece_bytes,
            "Size of the pieces in which a shard or a snapshot is transferred. At most 4 MiB.");
  if (node.piece_bytes == 0 || node.piece_bytes > kv::page_bytes)
    config.fail("piece_bytes", "must be from 1 B to 4 MiB");
  key::read(config, "move_bytes_per_s", key::size, node.move_bytes_per_s,
            {"Maximum copy rate of a move. Moves and snapshots [slow down further under client "
             "load](reference/sharding.md#the-speed-of-moves).",
             "unlimited"});
  key::read(config, "spread_leaders", key::boolean, node.spreads_leaders,
            "Each leader hands over to its group's preferred leader.");
  key::read(config, "max_sessions", key::Integer{1, 1U << 20}, node.limits.sessions,
            "Limit on each group's sessions, above which the oldest sessions end.");
  key::read(config, "max_answer_bytes", key::size, node.limits.answer_bytes,
            "Limit on the responses that each group's sessions cache, above which the oldest "
            "sessions end.");
  std::uint32_t alone = 0;
  key::read(config, "coordinators", key::Integer{0, nodes - 1, "`nodes` - 1"}, alone,
            "Number of nodes, counted from the last, that hold no replicas and only route "
            "requests. Clients contact only these nodes, or all nodes if the number is 0.");
  for (std::uint32_t n = alone == 0 ? 1 : nodes - alone + 1; n <= nodes; ++n)
    plan.coordinators.emplace_back(n);
  read_groups(config, nodes, nodes - alone, plan.map);
  node.map_members = plan.map.groups[groups::map_group].members;
  node.nodes = roster_of(nodes - alone).nodes();
  key::read(config, "watch_bytes", key::size, node.watch_bytes,
            "Size of the recent changes that each group keeps for watchers. Above 1 MiB, the "
            "groups of a node share this size.");
  key::read(config, "split_bytes", key::size, plan.map.split_bytes,
            {"Size above which a shard is split and the shards are rebalanced.", "never"});
  read_shards(config, plan);
  config.finish();
  return plan;
}

Setup read_setup(Reader& setup, const groups::ShardMap* map, std::uint32_t nodes) {
  Setup read;
  key::read(setup, "watchers", key::Integer{0, 100}, read.watchers,
            "Number of additional clients that list a key range and then watch it.");
  key::read(setup, "leases", key::boolean, read.leases,
            "One more client puts keys under leases and revokes the leases.");
  read.rooms = 20;
  key::read(setup, "rooms", key::Integer{1, 10000}, read.rooms,
            "Number of rooms that the operation `meet` books.");
  read.teams = read_teams(setup);
  key::read(setup, "backups", key::boolean, read.backups,
            "An operator takes one backup after another.");
  std::uint64_t store_bytes = 0, token_bytes = 0;
  key::read(setup, "store_bytes", key::Integer{0, 1'000'000}, store_bytes,
            {"Limit of the store, under which two more clients write. It does not apply to the "
             "workload's own writes.",
             "no limit"});
  key::read(setup, "token_bytes", key::Integer{0, 1'000'000}, token_bytes,
            {"Quota of the access tokens under which two more clients write.", "no limit"});
  read.limits = {store_bytes, token_bytes};
  std::vector<PlannedChange>& changes = read.changes;
  if (const auto list = key::take(
          setup, "changes", "list",
          "[Changes of the shard map](protocols/sharded_raft_scenarios.md#change-the-shard-map), "
          "in order of time.")) {
    for (const Value& item : list->items()) {
      Reader line = item.object();
      const Instant at = Instant() + key::get(line, "at", key::duration,
                                              "The earliest time at which the change starts.");
      if (!changes.empty() && at < changes.back().at)
        line.fail("at", "is earlier than the previous change; list the changes in order of time");
      changes.push_back({at, read_wish(line, map, nodes)});
    }
  }
  if (const auto system =
          key::take(setup, "system", "object",
                    {"Every node also runs a replica of the [system "
                     "group](protocols/sharded_raft_scenarios.md#the-system-group).",
                     nullptr, "{}"}))
    read.system = read_system(*system);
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
