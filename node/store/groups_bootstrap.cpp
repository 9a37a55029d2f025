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
  groups::deal(map, all, std::min<std::size_t>(config.replicas, all.size()));
  return founding;
}

kv::HandoverStep conversion_to(const GroupsConfig& config, const Seats& nodes) {
  Founding founding = founding_of(config, nodes);
  groups::begin_with_conversion(founding.map);
  kv::BeginHandover begin;
  wire::encode(founding, begin.bootstrap);
  return {std::move(begin)};
}

}  // namespace lockstep::node
