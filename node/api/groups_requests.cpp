#include "node/api/groups_requests.hpp"

#include <algorithm>
#include <optional>

#include "node/config/groups.hpp"
#include "node/config/json_bytes.hpp"

namespace lockstep::node {
namespace {

constexpr const char* no_map_change =
    R"(a change is {"split":KEY}, {"merge":KEY}, {"move":KEY,"to":GROUP}, {"balance":true}, )"
    R"({"join":GROUP}, {"leave":GROUP}, {"add_replica":ID,"of":GROUP}, )"
    R"({"remove_replica":ID,"of":GROUP}, {"vacate":ID}, {"cancel":KEY}, )"
    R"({"create":GROUP}, {"delete":GROUP}, {"replicas":COUNT} or {"shard":COUNT})";

// Keeps the first thing that is wrong.
struct MapChangeReader {
  const Json& json;
  const groups::ShardMap& map;
  const Roster& members;
  std::uint32_t replicas;
  std::vector<NodeId> nodes = members.nodes();
  std::string wrong = {};

  groups::GroupId group(const char* field) {
    for (const auto& [id, one] : map.groups) {
      if (json[field] == one.label) return id;
    }
    wrong = std::string(field) + ": there is no such group; lockstepctl groups lists them";
    return {};
  }
  // One that was removed from the cluster may still stand in the map.
  NodeId node(const char* field, bool comes) {
    const bool fits = json[field].is_number_unsigned() && json[field] <= 1000;
    const NodeId id(fits ? json[field].get<std::uint32_t>() : 0);
    if (!groups::is_among(nodes, id) && (comes || !map.needs(id)))
      wrong = std::string(field) + ": no member has that ID; lockstepctl members lists them";
    return id;
  }

  groups::CreateGroup new_group() {
    const std::string label = json["create"].is_string() ? json["create"].get<std::string>() : "";
    if (!is_group_name(label) || label == "map")
      wrong =
          "create: not a valid group name; use up to 64 letters, digits, _ and -, and neither map "
          "nor store";
    return {label, Roster{{}, members.voters, {}, {}}.nodes(), replicas};
  }
  groups::SetReplicas desired_replicas() {
    const Json& count = json["replicas"];
    if (count.is_number_unsigned() && count >= 1 && count <= 9) return {count.get<std::uint32_t>()};
    wrong = "replicas: must be a number from 1 to 9";
    return {};
  }
  std::optional<groups::Wish> of_one_field() {
    if (json.contains("replicas")) return desired_replicas();
    if (auto key = bytes_in(json, "cancel")) return groups::CancelMove{*key};
    if (json.contains("create")) return new_group();
    if (json.contains("delete")) return groups::DeleteGroup{group("delete")};
    if (auto key = bytes_in(json, "split")) return groups::SplitShard{*key};
    if (auto key = bytes_in(json, "merge")) return groups::MergeShards{*key};
    if (json.contains("balance") && json["balance"] == true) return groups::Balance{};
    if (json.contains("join")) return groups::JoinGroup{group("join")};
    if (json.contains("leave")) return groups::LeaveGroup{group("leave")};
    if (!json.contains("vacate")) return std::nullopt;
    // Who holds nothing may be a coordinator.
    std::vector<NodeId> others = nodes;
    std::erase_if(others, [&](NodeId id) { return !map.needs(id); });
    return groups::Vacate{node("vacate", false), std::move(others)};
  }
  std::optional<groups::Wish> of_two_fields() {
    if (auto key = bytes_in(json, "move"); key && json.contains("to"))
      return groups::MoveShard{*key, group("to")};
    if (!json.contains("of")) return std::nullopt;
    if (json.contains("add_replica"))
      return groups::AddReplica{group("of"), node("add_replica", true)};
    if (json.contains("remove_replica"))
      return groups::RemoveReplica{group("of"), node("remove_replica", false)};
    return std::nullopt;
  }
};

}  // namespace

std::variant<std::string, groups::Wish> map_change_in(const Json& json, const groups::ShardMap& map,
                                                      const Roster& members,
                                                      std::uint32_t replicas) {
  if (!json.is_object() || json.empty() || json.size() > 2) return no_map_change;
  MapChangeReader reader{json, map, members, replicas};
  const auto wish = json.size() == 1 ? reader.of_one_field() : reader.of_two_fields();
  if (!wish) return no_map_change;
  if (!reader.wrong.empty()) return reader.wrong;
  return *wish;
}

std::optional<std::uint32_t> shard_count_in(const Json& json) {
  const Json& count = json["shard"];
  if (!count.is_number_unsigned() || count == 0 || count > groups::group_limit || json.size() != 1)
    return std::nullopt;
  return count.get<std::uint32_t>();
}

std::string advice_on(groups::NoChange refusal) {
  using enum groups::NoChange;
  switch (refusal) {
    case other_number: break;
    case no_such_group: return "the group map holds no keys; name another one";
    case no_such_key: return "a shard begins at a key of 1 to 1024 bytes; name one";
    case moving:
      return "that shard is moving; ask again when lockstepctl groups shows no such move";
    case apart: return "the two shards are in different groups; move one to the other's first";
    case last_group: return "no other group accepts shards; run lockstepctl groups join first";
    case too_many_shards: return "there are 16384 shards; merge some first";
    case last_replica: return "a group would have no replica left; add another one first";
    case low_level:
      return "this needs a cluster at level 5; with all members running, run lockstepctl upgrade "
             "--finish";
    case not_cancellable:
      return "that shard is not being copied between two groups; lockstepctl groups lists the "
             "moves";
    case forming:
      return "that group is still being created; start all of its members, or delete it";
    case owns_shards:
      return "that group owns or is receiving shards; run lockstepctl groups leave or groups "
             "cancel first";
    case too_many_groups: return "there are 4096 groups; delete one first";
  }
  return "the map has changed meanwhile; look at it again";
}

}  // namespace lockstep::node
