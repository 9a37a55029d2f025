#include "sim/protocols/groups/operator.hpp"

#include <algorithm>
#include <set>
#include <string>

#include "core/text/to_text.hpp"

namespace lockstep::sim::sharded {

Operator::Operator(NodeConsole console, const Scenario& scenario, const Plan& plan)
    : console_(console),
      scenario_(scenario),
      plan_(plan),
      random_(scenario.seed),
      visitors_(console, scenario, plan) {}

void Operator::begin() {
  system_users_.begin();
  visitors_.begin();
  backups_.begin();
  writers_.begin();
  if (console_.members() != nullptr && plan_.setup.system && plan_.setup.system->maintenance)
    maintenance_.emplace(*console_.members(), scenario_, plan_).begin();
  go_on();
}

void Operator::go_on() {
  if (next_ < plan_.setup.changes.size())
    ask_at(std::max(console_.now(), plan_.setup.changes[next_].at));
}

void Operator::ask_at(Instant when) {
  console_.at(when, [this, attempt = ++attempts_] {
    if (attempt != attempts_) return;
    const std::uint32_t node = plan_.coordinators[attempt % plan_.coordinators.size()].value() - 1;
    const bool is_up = console_.machine(node) != nullptr;
    if (is_up) console_.request(node, groups::ChangeMap{plan_.setup.changes[next_].wish});
    ask_at(console_.now() + (is_up ? plan_.node.patience() : plan_.node.raft.heartbeat));
  });
}

void Operator::hears(std::uint32_t node, const groups::Reply& reply) {
  visitors_.hears(reply);
  system_users_.hears(reply);
  backups_.hears(node, reply);
  writers_.hears(reply);
  const auto* const told = std::get_if<groups::MapChanged>(&reply);
  if (told == nullptr || next_ == plan_.setup.changes.size()) return;
  const PlannedChange& change = plan_.setup.changes[next_];
  if (told->asked.wish != change.wish || console_.now() < change.at) return;
  if (told->refusal == groups::NoChange::moving)
    return ask_at(console_.now() + plan_.node.raft.heartbeat);
  if (told->refusal)
    console_.narrate(nullptr, "the map refuses " + to_text(change.wish) + ": " +
                                  std::string(name_of(*told->refusal)));
  ++next_;
  ++attempts_;
  go_on();
}

bool Operator::takes(std::uint32_t node, std::string_view verb) {
  if (verb == "hand_over" || verb == "snapshot") return false;
  if (verb == "abort") {
    abort_all(node);
    return true;
  }
  const groups::ShardMap* const map = newest_map();
  console_.request(node, groups::ChangeMap{draw_wish(verb, map != nullptr ? *map : plan_.map,
                                                     scenario_, plan_, random_)});
  return true;
}

// As the late word of a leader that has given them up, which faults bring about very rarely.
void Operator::abort_all(std::uint32_t asked) {
  std::set<groups::TransactionId> open;
  for (const NodeId member : plan_.node.nodes) {
    const groups::Node* const node = console_.machine(member.value() - 1);
    if (node == nullptr) continue;
    for (const GroupId group : node->groups()) {
      for (const auto& one :
           node->replica(group)->state().shards().tables().belongings.transactions)
        open.insert(one.first);
    }
  }
  for (const groups::TransactionId& id : open) console_.request(asked, groups::Abort{id});
}

const groups::ShardMap* Operator::newest_map() const {
  const groups::ShardMap* newest = nullptr;
  for (const NodeId member : plan_.node.nodes) {
    const groups::Node* const node = console_.machine(member.value() - 1);
    const groups::Replica* const replica =
        node != nullptr ? node->replica(groups::map_group) : nullptr;
    if (replica == nullptr) continue;
    const groups::ShardMap& map = replica->state().map();
    if (map.number > (newest != nullptr ? newest->number : groups::MapNumber{})) newest = &map;
  }
  return newest;
}

groups::Wish draw_wish(std::string_view verb, const groups::ShardMap& map, const Scenario& scenario,
                       const Plan& plan, Random& random) {
  const auto count = static_cast<std::uint32_t>(map.groups.size() - 1);
  const auto group_at = [&map](std::uint64_t place) {
    return std::next(map.groups.begin(), static_cast<std::ptrdiff_t>(place))->first;
  };
  const std::uint64_t place = 1 + random.below(count);
  const GroupId group = group_at(place);
  std::string key = "k" + std::to_string(1 + random.below(std::max(scenario.workload.keys, 1U)));
  if (random.below(2) == 0) key += "/";  // before its lists
  if (verb == "move_shard") {
    const bool stays = map.shards.find(map.shard_of(key).from)->group == group;
    return groups::MoveShard{key, stays ? group_at(1 + place % count) : group};
  }
  if (verb == "split_shard") return groups::SplitShard{key};
  if (verb == "merge_shards") return groups::MergeShards{map.shard_of(key).from};
  if (verb == "join_group") return groups::JoinGroup{group};
  if (verb == "leave_group") return groups::LeaveGroup{group};
  const std::vector<NodeId>& nodes = plan.node.nodes;
  if (verb == "cancel_move")
    return groups::CancelMove{map.moves.empty() ? key : map.moves.back().move.range.from};
  if (verb == "delete_group") return groups::DeleteGroup{group};
  if (verb == "create_group")
    return groups::CreateGroup{
        "new" + std::to_string(map.number.value()), nodes,
        static_cast<std::uint32_t>(plan.map.groups.find(groups::map_group)->members.size())};
  const GroupId any = group_at(random.below(count + 1));
  const std::vector<NodeId>& members = map.groups.find(any)->members;
  if (verb == "add_replica") return groups::AddReplica{any, nodes[random.below(nodes.size())]};
  if (verb == "remove_replica")
    return groups::RemoveReplica{any, members[random.below(members.size())]};
  if (verb == "vacate") return groups::Vacate{members[random.below(members.size())], nodes};
  return groups::Balance{};
}

}  // namespace lockstep::sim::sharded
