#include "sim/protocols/groups/format.hpp"

#include <algorithm>

#include "sim/protocols/groups/plan.hpp"
#include "sim/protocols/raft/format.hpp"
#include "sim/protocols/sides.hpp"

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

std::vector<std::string> rules() {
  std::vector<std::string> of_raft = raft_format().rules;
  std::erase_if(of_raft, [](const std::string& rule) {
    return rule == "stale lease" || rule == "steady leader" || rule == "follower left behind";
  });
  return united(of_raft,
                {"two groups serve", "number falls",      "lost in transit",     "stray key",
                 "torn transaction", "list anomaly",      "dependency cycle",    "move never ends",
                 "lock never ends",  "change never ends", "revision falls",      "wrong page",
                 "wrong changes",    "watch order",       "lease outlives",      "room sold twice",
                 "answer lost",      "wrong notice",      "free room refused",   "wrong view",
                 "above the level",  "lease ends early",  "inconsistent backup", "limit exceeded",
                 "group lost",       "never healthy"});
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
  return ProtocolFormat{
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
      .rules = rules(),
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
           {"parcels", count, "Message batches that nodes sent each other for their groups"}},
      .liveness_rules = {"move never ends", "change never ends", "lock never ends"}};
}

}  // namespace lockstep::sim::sharded
