#include "node/harness/protocols/groups/protocol.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <cmath>
#include <nlohmann/json.hpp>
#include <utility>

#include "core/base/overloaded.hpp"
#include "node/harness/json_parts.hpp"
#include "node/harness/node_process.hpp"
#include "sim/protocols/groups/format.hpp"
#include "sim/protocols/groups/idle_groups.hpp"
#include "sim/protocols/groups/meeting_figures.hpp"
#include "sim/protocols/groups/meeting_rules.hpp"
#include "sim/protocols/groups/operator.hpp"
#include "sim/protocols/sides.hpp"

namespace lockstep::processes {
namespace {

std::string body_of(const groups::Wish& wish, const groups::ShardMap& map) {
  using Json = nlohmann::json;
  const auto label = [&](groups::GroupId id) { return map.groups.find(id)->label; };
  return std::visit(
             Overloaded{
                 [&](const groups::MoveShard& one) {
                   return Json{{"move", one.key}, {"to", label(one.to)}};
                 },
                 [](const groups::SplitShard& one) {
                   return Json{{"split", one.key}};
                 },
                 [](const groups::MergeShards& one) {
                   return Json{{"merge", one.key}};
                 },
                 [&](const groups::JoinGroup& one) {
                   return Json{{"join", label(one.group)}};
                 },
                 [&](const groups::LeaveGroup& one) {
                   return Json{{"leave", label(one.group)}};
                 },
                 [](const groups::Balance& /*one*/) {
                   return Json{{"balance", true}};
                 },
                 [&](const groups::AddReplica& one) {
                   return Json{{"add_replica", one.node.value()}, {"of", label(one.group)}};
                 },
                 [&](const groups::RemoveReplica& one) {
                   return Json{{"remove_replica", one.node.value()}, {"of", label(one.group)}};
                 },
                 [](const groups::Vacate& one) {
                   return Json{{"vacate", one.node.value()}};
                 },
                 [](const auto& /*only_simulated*/) { return Json(); }},
             wish)
      .dump();
}

}  // namespace

GroupsProtocol::GroupsProtocol(const sim::Scenario& scenario)
    : RaftSide{sim::side_of(scenario, "raft")},
      RaftProtocol(raft_side),
      whole_(scenario),
      plan_(sim::sharded::plan_of(scenario)),
      map_(plan_.map),
      random_(scenario.seed),
      fields_(scenario.nodes),
      has_begun_(scenario.nodes) {}

Settings GroupsProtocol::settings() const {
  const groups::Config& own = plan_.node;
  std::vector<std::string> shards, members;
  for (const auto& [first, owner] : plan_.map.shards)
    shards.push_back(first + "=" + plan_.map.groups.find(owner.group)->label);
  for (const auto& one : plan_.map.groups) {
    std::string& text = members.emplace_back(one.second.label + "=");
    for (const NodeId id : one.second.members)
      text += fmt::format("{}{}", text.back() == '=' ? "" : "+", id.value());
  }
  Settings settings = RaftProtocol::settings();
  settings.insert(settings.end(),
                  {{"raft.snapshot_bytes", std::to_string(own.raft.snapshot_bytes)},
                   {"raft.watch_bytes", std::to_string(own.watch_bytes)},
                   {"groups.shards", fmt::format("{}", fmt::join(shards, ","))},
                   {"groups.members", fmt::format("{}", fmt::join(members, ","))},
                   {"groups.move_bytes_per_s", std::to_string(own.move_bytes_per_s)},
                   {"groups.piece_bytes", std::to_string(own.piece_bytes)}});
  if (own.level >= groups::one_store_level)
    settings.emplace_back("initial_level", std::to_string(own.level));
  return settings;
}

std::string GroupsProtocol::path_of(const std::string& key) const {
  return key.starts_with("raft.") && key != "raft.watch_bytes" ? "config." + key
                                                               : Protocol::path_of(key);
}

std::vector<Obstacle> GroupsProtocol::obstacles() const {
  const std::vector<std::string> verbs = sim::sharded::format().verbs;
  Names known(verbs.begin(), verbs.end());
  for (const char* verb : {"abort", "cancel_move", "create_group", "delete_group"})
    known.erase(verb);
  std::vector<Obstacle> found = verbs_beyond(whole_, known);
  const auto unless = [&](bool holds, const char* path, const char* why) {
    if (!holds) found.push_back({path, why});
  };
  unless(whole_.down.empty(), "down", "all nodes must be up when the groups are bootstrapped");
  unless(!plan_.setup.system, "setup.system",
         "checking the system group requires its internal state");
  unless(plan_.setup.watchers == 0 && !plan_.setup.leases, "setup",
         "checking watchers and leases requires the groups' internal state");
  unless(plan_.map.split_bytes == 0, "config.split_bytes",
         "a real node splits shards only when it chooses the shards itself");
  unless(plan_.node.spreads_leaders, "config.spread_leaders",
         "real nodes always spread their leaders");
  unless(plan_.node.limits == groups::SessionLimits{}, "config",
         "a real node uses its own session limits");
  return found;
}

std::vector<std::string> GroupsProtocol::differences() const {
  std::vector<std::string> found{
      fmt::format("not measured, so not checked: {}; `bytes` is estimated from keys and values",
                  fmt::join(unmeasured(), ", ")),
      "config.groups: only groups that own a shard are joined at the start"};
  if (plan_.node.level < groups::one_store_level)
    found.push_back(fmt::format("config.level: real nodes run at level {} instead of {}",
                                raft::newest_level, plan_.node.level));
  return found;
}

const Names& GroupsProtocol::rules() const {
  static const Names names{"linearizability",   "list anomaly", "dependency cycle",
                           "room sold twice",   "answer lost",  "wrong notice",
                           "free room refused", "wrong view"};
  return names;
}

const Names& GroupsProtocol::unknowable() const {
  static const Names names = [] {
    const std::vector<std::string> all = sim::sharded::format().witnesses;
    Names own(all.begin(), all.end());
    for (const char* seen :
         {"shard_moved", "shard_split", "client_retried", "room_refused", "answer_read"})
      own.erase(seen);
    return own;
  }();
  return names;
}

Names GroupsProtocol::unmeasured() const {
  return {"longest_move_ms", "longest_pause_ms", "transactions",
          "aborts",          "parcels",          "logged_bytes"};
}

void GroupsProtocol::configure(NodeProcess& node, std::function<void(bool)> done) {
  if (has_begun_[node.place()]) return done(true);
  node.fetch("/v1/kv?count", seconds(10), [this, &node, done](const net::HttpResult& result) {
    if (result.status == 0) return done(false);
    has_begun_[node.place()] = result.status == 200;
    configure(node, done);
  });
}

void GroupsProtocol::stopped(std::uint32_t node) { fields_[node].clear(); }

NodeStatus GroupsProtocol::read_status(std::uint32_t node, const nlohmann::json& status,
                                       Instant at) {
  const nlohmann::json replicas = status.value("replicas", nlohmann::json::object());
  const std::uint64_t keys = number_in(status.value("kv", nlohmann::json::object()), "keys");
  auto& own =
      fields_[node] = {{"groups_led", number_in(replicas, "led")},
                       {"replicas", number_in(replicas, "count")},
                       {"locks", number_in(replicas, "locks")},
                       {"keys", keys},
                       {"bytes", number_in(replicas, "bytes") - keys * kv::weight_of("", 0)}};
  return {at, own["groups_led"] > 0 ? "leader" : own["replicas"] > 0 ? "follower" : "coordinator"};
}

sim::FieldOf GroupsProtocol::fields() const {
  return [this](std::uint32_t node, const std::string& name) -> std::string {
    const auto& own = fields_[node];
    if (own.empty()) return name == "role" ? "down" : "";
    if (name == "role")
      return own.at("groups_led") > 0 ? "leader"
             : own.at("replicas") > 0 ? "follower"
                                      : "coordinator";
    return own.contains(name) ? std::to_string(own.at(name)) : sim::sharded::field_of(map_, name);
  };
}

void GroupsProtocol::ask_more(NodeProcess& node) {
  if (!groups::is_among(plan_.coordinators, NodeId(node.place() + 1))) return;
  node.get("/v1/groups?map", seconds(2), [this](const nlohmann::json& told) { read_map(told); });
  make_next_change(node);
}

void GroupsProtocol::read_map(const nlohmann::json& told) {
  if (!told.is_object() || number_in(told, "number") <= map_.number.value()) return;
  map_.number = groups::MapNumber(number_in(told, "number"));
  map_.moved = number_in(told, "moved");
  map_.shards.clear();
  for (auto& [id, group] : map_.groups) {
    for (const nlohmann::json& shard : told.at("shards")) {
      if (shard.at("group") == group.label) map_.shards[text_in(shard, "from")] = {id, {}};
    }
    for (const nlohmann::json& same : told.at("groups")) {
      if (same.at("name") != group.label) continue;
      group.members.clear();
      for (const nlohmann::json& member : same.at("members"))
        group.members.emplace_back(member.get<std::uint32_t>());
    }
  }
}

void GroupsProtocol::make_next_change(NodeProcess& node) {
  const auto& changes = plan_.setup.changes;
  const Duration patience = plan_.node.patience() * 2;
  if (next_change_ == changes.size() || node.now() < changes[next_change_].at ||
      (change_asked_ && node.now() < *change_asked_ + patience))
    return;
  change_asked_ = node.now();
  node.post("/v1/admin/groups", body_of(changes[next_change_].wish, map_), patience,
            [this, &node, asked = next_change_](const net::HttpResult& result) {
              if (asked != next_change_) return;
              change_asked_.reset();
              const auto refusal = nlohmann::json::parse(result.body, nullptr, false);
              const bool is_final = result.status == 409 &&
                                    text_in(refusal, "why") != name_of(groups::NoChange::moving);
              if (result.status != 202 && !is_final) return;
              ++next_change_;
              make_next_change(node);
            });
}

std::unique_ptr<Client> GroupsProtocol::client(const ClientSetting& setting) {
  std::vector<node::Server>& asked = coordinators_.emplace_back();
  for (const NodeId id : plan_.coordinators) asked.push_back(setting.servers[id.value() - 1]);
  return std::make_unique<GroupsClient>(whole_,
                                        ClientSetting{setting.io, asked, setting.network,
                                                      setting.number, setting.seed, setting.clock},
                                        client_sightings(), calls_);
}

bool GroupsProtocol::order(NodeProcess& node, const std::string& verb) {
  const auto ignored = [](bool /*taken*/) {};  // as in the simulator, it is asked once
  if (verb == "hand_over")
    node.command("/v1/admin/transfer?groups", "", ignored);
  else if (verb == "snapshot")
    node.command("/v1/admin/snapshot", "", ignored);
  else
    node.command("/v1/admin/groups",
                 body_of(sim::sharded::draw_wish(verb, map_, whole_, plan_, random_), map_),
                 ignored);
  return true;
}

bool GroupsProtocol::agreed(const std::vector<sim::EndpointSet>& groups) const {
  std::uint64_t led = 0;
  for (const sim::EndpointSet& together : groups) {
    for (const std::uint32_t node : together)
      led += fields_[node].empty() ? 0 : fields_[node].at("groups_led");
  }
  return led >= map_.groups.size();
}

// A node tells only how many groups it leads. A leader without a quorum soon steps down.
bool GroupsProtocol::serves(const std::vector<sim::EndpointSet>& groups,
                            const sim::Links& /*links*/) const {
  return !groups.empty() && agreed(groups);
}

Conclusion GroupsProtocol::conclude(const std::vector<sim::TracedFault>& /*faults*/,
                                    Instant ended) {
  Conclusion seen;
  if (map_.moved > 0) seen.witnesses.insert("shard_moved");
  if (map_.shards.size() > plan_.map.shards.size()) seen.witnesses.insert("shard_split");
  if (client_sightings().requests > client_sightings().operations)
    seen.witnesses.insert("client_retried");
  std::uint64_t most_led = 0;
  for (const auto& own : fields_)
    most_led = std::max(most_led, own.empty() ? 0 : own.at("groups_led"));
  seen.figures = {{"moves", static_cast<double>(map_.moved)},
                  {"most_groups_led", static_cast<double>(most_led)}};
  for (const std::string& name : unmeasured()) seen.figures.emplace_back(name, std::nan(""));
  sim::sharded::add_meeting_figures(whole_.workload, calls_.journal.calls(), ended, seen.figures);
  return seen;
}

void GroupsProtocol::judge_clients(const std::vector<sim::HistoryOperation>& history, Instant ended,
                                   Conclusion& conclusion, sim::Outcome& outcome) {
  sim::store::Findings found;
  sim::sharded::check_calls(calls_.journal.calls(), found);
  found.witnesses.erase("dependencies_found");
  outcome.signs += found.signs;
  conclusion.witnesses.insert(found.witnesses.begin(), found.witnesses.end());
  conclusion.violations.insert(conclusion.violations.end(), found.violations.begin(),
                               found.violations.end());
  sim::sharded::warn_of_idle_groups(whole_.workload, map_, history, calls_.journal.calls(),
                                    outcome.remarks);
  std::vector<sim::HistoryOperation> on_registers = history;
  std::erase_if(on_registers,
                [](const auto& one) { return one.verb == "transact" || one.verb == "meet"; });
  RaftProtocol::judge_clients(on_registers, ended, conclusion, outcome);
}

}  // namespace lockstep::processes
