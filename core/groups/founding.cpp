#include "core/groups/founding.hpp"

#include <algorithm>

#include "core/base/check.hpp"
#include "core/raft/raft.hpp"
#include "core/wire/codec.hpp"

namespace lockstep::groups {
namespace {

raft::Record first_record(std::vector<raft::Member> voters, const Found& found) {
  raft::Configuration first;
  first.level = raft::revisions_level;
  first.voters = std::move(voters);
  std::sort(first.voters.begin(), first.voters.end());
  raft::Record record = raft::founding_record(first);
  std::string command;
  wire::encode(Call(found), command);
  record.entries.push_back({record.term, raft::EntryKind::command, std::move(command)});
  return record;
}

}  // namespace

Record founding_record(GroupId group, raft::Member founder) {
  return {group, founder.folder, first_record({founder}, {founder.node, {}, {}})};
}

std::vector<std::vector<Record>> founding_records(ShardMap map,
                                                  const std::vector<raft::Member>& nodes) {
  map.number = MapNumber(1);
  FlatMap<GroupId, std::vector<KeyRange>> ranges;
  for (auto& [first, owner] : map.shards) {
    owner.since = map.number;
    if (map.move_of(first) == nullptr) ranges[owner.group].push_back(map.shard_of(first));
  }
  FlatMap<NodeId, std::size_t> places;
  for (std::size_t place = 0; place < nodes.size(); ++place) places[nodes[place].node] = place;

  std::vector<std::vector<Record>> records(nodes.size());
  for (const auto& [id, group] : map.groups) {
    std::vector<raft::Member> voters;
    for (const NodeId member : group.members) {
      check(places.contains(member), "a member of a group is a node");
      voters.push_back(nodes[places[member]]);
    }
    const raft::Record record = first_record(
        std::move(voters), {group.members.front(), ranges[id], id == map_group ? map : ShardMap{}});
    for (const NodeId member : group.members)
      records[places[member]].push_back({id, nodes[places[member]].folder, record});
  }
  return records;
}

void deal(ShardMap& map, const std::vector<NodeId>& nodes, std::size_t replicas) {
  FlatMap<NodeId, std::size_t> seats;
  for (const NodeId node : nodes) seats[node] = 0;
  std::size_t next = 0;
  const auto fill = [&](std::vector<NodeId>& members) {
    if (!members.empty()) return;
    while (members.size() < replicas) members.push_back(nodes[next++ % nodes.size()]);
    const auto seat = std::min_element(members.begin(), members.end(),
                                       [&](NodeId a, NodeId b) { return seats[a] < seats[b]; });
    ++seats[*seat];
    std::rotate(members.begin(), seat, members.end());
  };
  for (auto& [id, group] : map.groups) {
    if (id != map_group) fill(group.members);
  }
  fill(map.groups[map_group].members);
}

FlatMap<GroupId, Kept> by_group(const std::vector<Record>& records) {
  FlatMap<GroupId, Kept> groups;
  for (const Record& one : records) {
    if (one.folder == FolderId{}) {
      groups.erase(one.group);
      continue;
    }
    Kept& kept = groups[one.group];
    kept.folder = one.folder;
    kept.records.push_back(one.record);
  }
  return groups;
}

std::string flaw_in(const std::vector<Record>& records) {
  for (const auto& [group, own] : by_group(records)) {
    if (const std::string flaw = raft::flaw_in(own.records); !flaw.empty())
      return "group " + std::to_string(group.value()) + ": " + flaw;
  }
  return {};
}

}  // namespace lockstep::groups
