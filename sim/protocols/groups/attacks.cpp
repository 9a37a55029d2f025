// Timings, networks and disks are drawn as for Raft; here it is the groups, what the clients do,
// and changes of the map all the time.
#include "sim/protocols/groups/attacks.hpp"

#include <algorithm>

#include "sim/protocols/groups/plan.hpp"
#include "sim/protocols/raft/attacks.hpp"
#include "sim/protocols/sides.hpp"
#include "sim/scenario/fault_estimates.hpp"
#include "sim/world/random_faults/draw_members.hpp"
#include "sim/world/random_faults/lasting_faults.hpp"

namespace lockstep::sim::sharded {
namespace {

const Attacks& of_raft() {
  static const Attacks attacks = raft_attacks();
  return attacks;
}

// One link stays cut and nothing else goes wrong, so every group can commit and keys must expire.
void draw_partial_partition(Sketch& sketch) {
  Dice& dice = sketch.dice;
  const std::uint32_t nodes = sketch.stage.nodes, one = dice.between(1, nodes);
  const std::uint32_t other = 1 + (one + dice.between(0, nodes - 2)) % nodes;
  sketch.still = true;
  sketch.owes = false;
  sketch.stage.beat = raft::Config().election_timeout_low;
  sketch.calm = seconds(6);
  sketch.scenario["config"] = {{"groups", nodes}, {"level", groups::one_store_level}};
  sketch.scenario["setup"]["system"] = {{"lease_ttl", dice.span(milliseconds(300), seconds(1))},
                                        {"keys_expire_within", "3 s"}};
  sketch.scenario["workload"] = {{"clients", 1}, {"keys", nodes}, {"think", "200 ms"}};
  const std::string at = dice.span(seconds(1), seconds(2));
  for (const auto& [from, to] : {std::pair(one, other), std::pair(other, one)})
    sketch.scenario["faults"].push_back(
        {{"at", at}, {"cut", {{"from", node_name(from)}, {"to", node_name(to)}}}});
}

// Replies are lost and retries are late, so that some retry crosses the switch to groups.
void draw_lossy_conversion(Sketch& sketch) {
  Dice& dice = sketch.dice;
  sketch.still = true;
  sketch.owes = false;
  sketch.stage.beat = raft::Config().election_timeout_low;
  sketch.calm = seconds(2);
  sketch.scenario["network"] = {{"loss", dice.pick({"1/30", "1/10"})}};
  sketch.scenario["setup"]["system"] = {{"shard_at", dice.span(milliseconds(600), seconds(1))}};
  sketch.scenario["workload"] = {
      {"clients", 5}, {"keys", 4}, {"think", "20 ms"}, {"mix", {{"append", 3}, {"get", 1}}}};
}

// Only the operator takes nodes down, so the cluster must become healthy again after each step.
void draw_maintenance(Sketch& sketch) {
  Dice& dice = sketch.dice;
  const std::uint32_t nodes = sketch.stage.nodes;
  sketch.still = true;
  sketch.owes = false;
  sketch.stage.beat = raft::Config().election_timeout_low;
  sketch.calm = seconds(10);
  Json config = {{"groups", dice.between(1, 3)}, {"piece_bytes", "400 B"}};
  config["replicas"] = std::min(nodes, dice.pick({1U, 3U, 3U, 5U}));
  config["raft"]["snapshot_bytes"] = dice.pick({"2 KiB", "64 KiB"});
  sketch.scenario["config"] = std::move(config);
  if (dice.one_in(2)) sketch.scenario["network"] = {{"loss", "1/50"}};
  sketch.scenario["setup"]["system"] = {{"maintenance", true}, {"healthy_within", "8 s"}};
  if (dice.one_in(4))
    sketch.scenario["setup"]["system"]["upgrade_at"] = dice.span(milliseconds(300), seconds(1));
  sketch.scenario["workload"] = {{"clients", 2}, {"keys", 6}, {"think", "100 ms"}};
  for (std::uint32_t left = dice.below(5); left > 0; --left) {
    const std::string at = to_text(sketch.calm * dice.between(1, 1000) / 1000);
    const std::string verb = dice.pick({"isolate", "isolate", "move_shard", "create_group"});
    Json& fault = sketch.scenario["faults"].emplace_back(Json{{"at", at}, {verb, "random"}});
    if (verb == "isolate") fault["for"] = dice.span(milliseconds(50), milliseconds(600));
  }
}

void draw_settings(Sketch& sketch) {
  if (sketch.stage.nodes >= 3 && sketch.dice.one_in(16)) return draw_partial_partition(sketch);
  if (sketch.dice.one_in(16)) return draw_lossy_conversion(sketch);
  if (sketch.stage.nodes >= 3 && sketch.dice.one_in(10)) return draw_maintenance(sketch);
  of_raft().draw_settings(sketch);
  Dice& dice = sketch.dice;
  Stage& stage = sketch.stage;
  Json raft = sketch.scenario.value("config", Json::object());
  sketch.scenario.erase("setup");
  for (const char* key : {"members", "named", "consent_every", "reads", "session_idle",
                          "max_answer_bytes", "max_uncommitted_bytes"})
    raft.erase(key);
  raft["snapshot_bytes"] = dice.pick({"300 B", "2 KiB", "64 KiB"});
  stage.members_change = stage.members_change_often = stage.members_are_listed = false;
  stage.may_refound = stage.clocks_keep_time = false;
  stage.disks_are_named = dice.one_in(2);
  stage.always_told = nullptr;
  Json& config = sketch.scenario["config"] = {{"raft", raft}, {"level", groups::one_store_level}};
  if (!dice.one_in(4)) config["level"] = raft::newest_level;
  const std::uint32_t alone = stage.nodes > 3 && dice.one_in(3) ? 1 : 0;
  if (alone > 0) config["coordinators"] = alone;
  if (dice.one_in(4)) config["replicas"] = dice.between(1, stage.nodes - alone);
  if (stage.nodes - alone >= 5 && dice.one_in(3)) config["replicas"] = 5;
  config["groups"] = dice.pick({2, 2, 3, 4});
  config["shards"] = dice.between(1, 6);
  if (!dice.one_in(3)) config["piece_bytes"] = dice.pick({"1 B", "60 B", "400 B"});
  if (config.contains("piece_bytes") && dice.one_in(2)) config["move_bytes_per_s"] = "320 KiB";
  if (dice.one_in(4)) config["spread_leaders"] = false;
  if (dice.one_in(8)) config["split_bytes"] = "1500 B";
  if (dice.one_in(4)) config["watch_bytes"] = "1 KiB";
  // A write whose session ends has no known outcome.
  if (!sketch.owes && dice.one_in(3)) config["max_sessions"] = dice.pick({1, 2, 3});
  // Last: `config` points into the scenario.
  if (dice.one_in(2))
    sketch.scenario["setup"] = {{"watchers", dice.between(1, 2)}, {"leases", dice.one_in(2)}};
}

Json draw_mix(Dice& dice) {
  switch (dice.below(4)) {
    case 0: return {{"transact", 1}};
    case 1: return {{"append", 2}, {"get", 1}};
    case 2: return {{"put", 2}, {"get", 3}, {"cas", 1}, {"delete", 2}};
    default: return {{"transact", 4}, {"append", 1}, {"get", 1}, {"delete", 1}};
  }
}

// Verbs move the shard that has the calendars from i on.
void draw_meetings(Sketch& sketch) {
  if (!sketch.dice.one_in(sketch.owes ? 8 : 3)) return;
  sketch.scenario["workload"]["mix"] = {{"meet", 1}};
  sketch.scenario["config"]["shards"] = {{"", "g1"}, {"events/e", "g2"}, {"events/i", "g1"}};
  sketch.scenario["setup"] = {{"rooms", sketch.dice.between(1, 3)}};
}

void draw_reshaping(Sketch& sketch) {
  Dice& dice = sketch.dice;
  for (std::uint32_t left = dice.pick({0U, 0U, 2U, 6U}); left > 0; --left) {
    const Duration at = sketch.calm * dice.between(1, 1000) / 1000;
    const std::string verb =
        dice.pick({"move_shard", "move_shard", "create_group", "delete_group"});
    sketch.scenario["faults"].push_back({{"at", to_text(at)}, {verb, "random"}});
    if (verb != "move_shard") continue;
    const Duration soon = at + dice.duration(sketch.stage.beat / 50, sketch.stage.beat * 2);
    sketch.scenario["faults"].push_back({{"at", to_text(soon)}, {"cancel_move", "random"}});
  }
}

// A plain store runs no procedures.
void draw_system_group(Sketch& sketch) {
  Dice& dice = sketch.dice;
  if (!dice.one_in(3) || sketch.scenario["workload"]["mix"].contains("meet")) return;
  const auto some_time = [&] { return to_text(sketch.calm * dice.between(1, 800) / 1000); };
  Json& system = sketch.scenario["setup"]["system"];
  system["lease_ttl"] = dice.span(sketch.stage.beat, sketch.stage.beat * 8);
  if (dice.one_in(2)) system["upgrade_at"] = some_time();
  if (!dice.one_in(3)) system["shard_at"] = some_time();
}

void draw_workload(Sketch& sketch) {
  Dice& dice = sketch.dice;
  const Duration beat = sketch.stage.beat;
  const std::uint32_t pipeline = dice.pick({1U, 1U, 2U});
  const Duration think = beat * (sketch.stage.clients * pipeline);
  sketch.scenario["workload"] = {{"clients", sketch.stage.clients},
                                 {"pipeline", pipeline},
                                 {"keys", dice.pick({2, 3, 6})},
                                 {"think", dice.span(think / 12, think / 2)},
                                 {"mix", draw_mix(dice)},
                                 {"timeout", to_text(beat * 30)},
                                 {"attempt_timeout", dice.span(beat / 2, beat * 3)},
                                 {"backoff", to_text(beat / 20) + ".." + to_text(beat / 2)}};
  for (std::uint32_t left = dice.pick({2U, 6U, 16U}); left > 0; --left) {
    const Duration at = sketch.calm * dice.between(1, 1000) / 1000;
    const char* const verb =
        dice.pick({"move_shard", "move_shard", "move_shard", "move_shard", "split_shard",
                   "merge_shards", "join_group", "leave_group", "abort"});
    sketch.scenario["faults"].push_back({{"at", to_text(at)}, {verb, "random"}});
  }
  for (std::uint32_t left = dice.pick({0U, 0U, 2U, 8U}); left > 0; --left) {
    const Duration at = sketch.calm * dice.between(1, 1000) / 1000;
    const char* const verb = dice.pick({"add_replica", "add_replica", "remove_replica", "vacate"});
    sketch.scenario["faults"].push_back({{"at", to_text(at)}, {verb, "random"}});
  }
  draw_meetings(sketch);
  draw_reshaping(sketch);
  draw_system_group(sketch);
  if (dice.one_in(3)) sketch.scenario["setup"]["backups"] = true;
  if (dice.one_in(4)) sketch.scenario["setup"]["token_bytes"] = dice.pick({1500, 4000});
  if (dice.one_in(8)) sketch.scenario["setup"]["store_bytes"] = 20'000;
  if (can_lose_a_node(sketch) && sketch.guarded && dice.one_in(2)) draw_lasting_harm(sketch);
}

// An upper bound. Every node that a fault names carries out the verb.
std::size_t strikes_of_verb(const Scenario& scenario, std::string_view verb) {
  std::size_t strikes = 0;
  for (const Fault& fault : scenario.faults) {
    const auto* const said = std::get_if<Tell>(&fault.action);
    if (said == nullptr || said->verb != verb) continue;
    const Reach reach = reach_of(said->who, scenario.nodes);
    strikes += std::min<std::size_t>(static_cast<std::size_t>(strikes_of(fault)), scenario.nodes) *
               (reach.rest ? scenario.nodes : reach.size());
  }
  return strikes;
}

// Whoever is lost may be of the smallest group, or the only coordinator.
bool goes_on(const Scenario& scenario, std::size_t lost) {
  const Plan plan = plan_of(scenario);
  const std::size_t removals = strikes_of_verb(scenario, "remove_replica");
  const bool vacates = strikes_of_verb(scenario, "vacate") > 0;
  // A group replaces a vacated replica unless it has one on every node.
  const auto has_majority = [&](const auto& one) {
    const std::size_t replicas =
        std::min(one.second.members.size(), plan.node.nodes.size() - (vacates ? 1 : 0));
    return lost == 0 || 2 * lost + removals < replicas;
  };
  return lost < plan.coordinators.size() &&
         std::all_of(plan.map.groups.begin(), plan.map.groups.end(), has_majority);
}

// A move is some dozen calls one after another, and a transaction may have to be given up first.
std::optional<Duration> owes(const Scenario& scenario, const Harms& harms) {
  if (harms.one_way && plan_of(scenario).node.level < raft::redundancy_level) return std::nullopt;
  if (!goes_on(scenario, lost_or_wiped(scenario, harms))) return std::nullopt;
  const auto one_call = of_raft().owes(side_of(scenario, "raft"), harms);
  if (!one_call) return std::nullopt;
  const Duration way = longest_message(scenario, harms.calm) + longest_of(scenario.disk.latency);
  return *one_call + plan_of(scenario).node.patience() * 3 + way * 200;
}

// With the map's group there is one group for each node, which is its preferred leader.
void expect_one_group_each(Sketch& sketch) {
  sketch.scenario["config"] = {{"groups", sketch.stage.nodes - 1},
                               {"replicas", sketch.stage.nodes}};
  sketch.scenario["expect"]["states"][0]["all"] = {{"groups_led", 1}};
}

}  // namespace

Attacks attacks() {
  Attacks all{.survives = usual({"partition", "cut",       "isolate",    "swizzle",   "clog",
                                 "lose",      "duplicate", "corrupt",    "reorder",   "delay",
                                 "slow_link", "slow_disk", "stall_disk", "full_disk", "fail_sync",
                                 "crash",     "pause",     "clock",      "heal",      "restart"}),
              .unreachable = of_raft().unreachable,
              .roles = {"leader", "follower"},
              .draw_settings = draw_settings,
              .draw_workload = draw_workload,
              .linearizable = true,
              .goes_on = goes_on,
              .owes = owes,
              .outlives_bad_disks = true};
  for (const char* verb : {"move_shard", "balance", "hand_over", "snapshot"})
    all.survives.push_back(told(verb));
  for (const FaultKind& kind : usual({"throttle", "flip", "misdirect", "flip_last", "lose_tail"}))
    all.survives.push_back(kind);
  all.unreachable.push_back({"kept_silent", "covered by fuzzing the raft protocol"});
  all.survives.push_back(faults_of_members().front());  // wipe
  all.timely_links = TimelyLinks{.longest_delay = milliseconds(25),
                                 .elected_within = seconds(5),
                                 .observed_for = seconds(2),
                                 .adjust = expect_one_group_each};
  return all;
}

}  // namespace lockstep::sim::sharded
