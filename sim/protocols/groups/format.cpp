#include "sim/protocols/groups/format.hpp"

#include <algorithm>

#include "sim/protocols/groups/plan.hpp"
#include "sim/protocols/raft/format.hpp"

namespace lockstep::sim::sharded {
namespace {

void judge_parts(const Value& config, const Value& setup, std::uint32_t nodes) {
  Reader settings(config);
  Reader changes(setup);
  const Plan plan = read_plan(settings, nodes);
  const auto system = read_setup(changes, &plan.map, nodes).system;
  if (system && system->maintenance && (nodes < 3 || plan.node.nodes.size() < nodes))
    changes.fail("system",
                 "maintenance needs at least three nodes and no coordinators; add nodes, or leave "
                 "out config.coordinators");
}

RuleTable rules_of_raft() {
  RuleTable table = raft_rule_table();
  std::erase_if(table, [](const RuleSpec& rule) {
    return rule.name == "stale lease" || rule.timing == RuleTiming::steady_leader ||
           rule.timing == RuleTiming::stragglers;
  });
  return table;
}

}  // namespace

std::string field_of(const groups::ShardMap& map, const std::string& name) {
  if (name == "map_number") return std::to_string(map.number.value());
  const std::string word = name.substr(name.find('.') + 1);
  const auto label_of = [&](const groups::Owner& owner) {
    return map.groups.find(owner.group)->label;
  };
  if (name.starts_with("owner.")) return label_of(*map.shards.find(map.shard_of(word).from));
  return std::to_string(std::count_if(map.shards.begin(), map.shards.end(), [&](const auto& one) {
    return label_of(one.second) == word;
  }));
}

ProtocolFormat format() {
  using enum FigureKind;
  ProtocolFormat all{
      .name = "groups",
      .read_config = [](Reader& config, std::uint32_t nodes) { (void)read_plan(config, nodes); },
      .read_setup = [](Reader& setup,
                       std::uint32_t nodes) { (void)read_setup(setup, nullptr, nodes); },
      .judge_parts = judge_parts,
      .has_clients = true,
      .has_records = true,
      .roles = {"leader", "follower"},
      .verbs = {"move_shard", "split_shard", "merge_shards", "join_group", "leave_group", "balance",
                "add_replica", "remove_replica", "vacate", "cancel_move", "create_group",
                "delete_group", "abort", "hand_over", "snapshot"},
      .messages = {{"parcel", {}}, {"ask", {"group", "ticket"}}, {"told", {"group", "ticket"}}},
      .operations = {"put", "get", "delete", "append", "cas", "transact", "meet"},
      .witnesses = with_those_of_the_world(
          {"shard_moved",         "shard_split",         "shards_merged",
           "tail_copied",         "answer_moved",        "lock_moved",
           "transaction_moved",   "mover_changed",       "transaction_over_groups",
           "transaction_aborted", "stray_lock_released", "session_ended",
           "snapshot_installed",  "quiet_group_renewed", "leadership_transferred",
           "client_retried",      "members_changed",     "replica_made",
           "replica_dropped",     "listed_over_groups",  "followed_over_move",
           "lease_ended",         "room_refused",        "answer_read",
           "move_cancelled",      "group_created",       "group_deleted",
           "level_raised",        "became_sharded",      "lease_expired",
           "backup_taken",        "store_full",          "over_quota",
           "member_restarted",    "member_wiped",        "member_added",
           "member_removed",      "member_replaced"},
          true),
      .other_roles = {"coordinator"},
      .state = {{"groups_led"},
                {"replicas"},
                {"keys"},
                {"bytes"},
                {"locks"},
                {"map_number"},
                {"owner", StateField::Kind::table},
                {"shares", StateField::Kind::table}},
      .figures =
          {{"moves", count, "Completed shard moves"},
           {"longest_move_ms", duration,
            "Longest time from a move's entry in the shard map until the old copy was deleted"},
           {"longest_pause_ms", duration, "Longest time in which no group served a moving shard"},
           {"transactions", count, "Cross-group transactions that were decided"},
           {"aborts", count, "Cross-group transactions that were aborted; their clients retry"},
           {"most_groups_led", count,
            "Largest number of groups led by one node at the end of the run"},
           {"parcels", count, "Message batches that nodes sent each other for their groups"},
           {"logged_bytes", bytes,
            "Size of the commands that the groups committed, each counted once"},
           {"meetings_booked", count, "Meetings that got their rooms"},
           {"meetings_refused", count, "Meetings that were refused, because a room was taken"},
           {"booked_per_s", rate,
            "Meetings booked per second of the measured window, or else since the load began"},
           {"refused_per_s", rate, "Meetings refused per second of the same time"}}};
  add_rules(all, rules_of_raft());
  add_rules(all, rule_table());
  return all;
}

}  // namespace lockstep::sim::sharded
