#include "sim/protocols/groups/replicated_tail.hpp"

#include <map>

#include "core/groups/founding.hpp"
#include "sim/protocols/raft/replicated_tail.hpp"

namespace lockstep::sim::sharded {

std::size_t replicated_tail(const std::vector<groups::Record>& own,
                            const std::vector<std::vector<groups::Record>>& others) {
  std::vector<decltype(groups::by_group(own))> disks;
  disks.reserve(others.size());
  for (const auto& records : others) disks.push_back(groups::by_group(records));
  std::map<groups::GroupId, std::size_t> tails;
  for (const auto& [group, replica] : groups::by_group(own)) {
    std::vector<std::vector<raft::Record>> logs(disks.size());
    std::vector<FolderId> folders(disks.size());
    for (std::size_t n = 0; n < disks.size(); ++n) {
      if (const auto* const other = disks[n].find(group)) {
        logs[n] = other->records;
        folders[n] = other->folder;
      }
    }
    tails[group] = replicated_raft_tail(replica.records, logs, folders);
  }
  std::size_t count = 0;
  for (auto record = own.rbegin(); record != own.rend() && tails[record->group] > 0; ++record) {
    --tails[record->group];
    ++count;
  }
  return count;
}

}  // namespace lockstep::sim::sharded
