#include "node/store/groups_bootstrap.hpp"

#include <algorithm>
#include <map>
#include <string>

#include "core/groups/founding.hpp"
#include "core/groups/system_group.hpp"
#include "core/wire/codec.hpp"

namespace lockstep::node {

Founding founding_of(const GroupsConfig& config, const Seats& nodes) {
  Founding founding{{}, nodes};
  groups::ShardMap& map = founding.map;
  std::map<std::string, groups::GroupId> ids;
  const auto add = [&](const std::string& label, bool joined) {
    const groups::GroupId id =
        ids.emplace(label, static_cast<std::uint32_t>(ids.size())).first->second;
    map.groups.insert(id, {label, {}, joined});
    return id;
  };
  add("map", false);
  for (std::uint32_t n = 1; n <= config.count; ++n) add("g" + std::to_string(n), true);
  for (const auto& [first, label] : config.shards) map.shards[first] = {add(label, true), {}};
  if (config.count > 0) {
    map.shards[""] = {groups::GroupId(1), {}};
    map.split_bytes = config.split_bytes;
  }
  const std::vector<NodeId> all = Roster{{}, nodes, {}, {}}.nodes();
  for (const auto& [label, members] : config.members) {
    std::vector<NodeId>& there = map.groups[add(label, false)].members = members;
    std::erase_if(there, [&](NodeId id) { return !groups::is_among(all, id); });
  }
  std::vector<NodeId>& of_map = map.groups[groups::map_group].members;
  const bool is_map_placed = !of_map.empty();
  groups::deal(map, all, std::min<std::size_t>(config.replicas, all.size()));
  for (const NodeId id : all) {
    if (!is_map_placed && of_map.size() < groups::map_replicas && !groups::is_among(of_map, id))
      of_map.push_back(id);
  }
  return founding;
}

groups::ReplicaPolicy initial_policy(const GroupsConfig& config, const Founding& founding) {
  groups::ReplicaPolicy policy{config.replicas};
  const std::size_t dealt = std::min<std::size_t>(config.replicas, founding.nodes.size());
  for (const auto& [id, group] : founding.map.groups) {
    // A member that joined later may lack the bootstrap settings, and goes by the groups' sizes.
    const bool is_manual = config.is_on()
                               ? config.members.contains(group.label)
                               : id != groups::map_group && group.members.size() != dealt;
    if (is_manual) policy.manual[id] = static_cast<std::uint32_t>(group.members.size());
  }
  return policy;
}

kv::HandoverStep conversion_to(const GroupsConfig& config, const Seats& nodes) {
  Founding founding = founding_of(config, nodes);
  groups::begin_with_conversion(founding.map);
  kv::BeginHandover begin;
  wire::encode(founding, begin.bootstrap);
  return {std::move(begin)};
}

}  // namespace lockstep::node
