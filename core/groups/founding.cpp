#include "core/groups/founding.hpp"

#include <algorithm>

#include "core/base/check.hpp"
#include "core/raft/raft.hpp"
#include "core/wire/codec.hpp"

namespace lockstep::groups {

std::vector<std::vector<Record>> founding_records(ShardMap map,
                                                  const std::vector<raft::Member>& nodes) {
  map.number = MapNumber(1);
  FlatMap<GroupId, std::vector<KeyRange>> ranges;
  for (auto& [first, owner] : map.shards) {
    owner.since = map.number;
    ranges[owner.group].push_back(map.shard_of(first));
  }
  FlatMap<NodeId, std::size_t> places;
  for (std::size_t place = 0; place < nodes.size(); ++place) places[nodes[place].node] = place;

  std::vector<std::vector<Record>> records(nodes.size());
  for (const auto& [id, group] : map.groups) {
    raft::Configuration first;
    first.level = raft::revisions_level;
    for (const NodeId member : group.members) {
      check(places.contains(member), "a member of a group is a node");
      first.voters.push_back(nodes[places[member]]);
    }
    std::sort(first.voters.begin(), first.voters.end());
    raft::Record record = raft::founding_record(first);
    std::string command;
    wire::encode(Call(Found{group.members.front(), ranges[id], id == map_group ? map : ShardMap{}}),
                 command);
    record.entries.push_back({record.term, raft::EntryKind::command, std::move(command)});
    for (const NodeId member : group.members) records[places[member]].push_back({id, record});
  }
  return records;
}

FlatMap<GroupId, std::vector<raft::Record>> by_group(const std::vector<Record>& records) {
  FlatMap<GroupId, std::vector<raft::Record>> groups;
  for (const Record& one : records) groups[one.group].push_back(one.record);
  return groups;
}

std::string flaw_in(const std::vector<Record>& records) {
  for (const auto& [group, own] : by_group(records)) {
    if (const std::string flaw = raft::flaw_in(own); !flaw.empty())
      return "group " + std::to_string(group.value()) + ": " + flaw;
  }
  return {};
}

}  // namespace lockstep::groups
