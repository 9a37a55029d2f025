// MergedStore: turns the states of all groups into the keys of one store, part by part, for backup
// and recovery.
//
// Of a range that is moving, it takes the copy that counts. It completes the transactions that are
// decided, and ignores the others. Its memory grows only with the transactions in progress.
#pragma once

#include <map>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "core/groups/shards.hpp"

namespace lockstep::groups {

class MergedStore {
 public:
  // First add the tables of all groups, whole or in parts, and then call resolve().
  void add(GroupId group, const Tables& tables);
  void resolve();

  [[nodiscard]] kv::Revision revision() const { return revision_; }  // the highest
  // The ranges of which no group has a complete copy.
  [[nodiscard]] std::vector<KeyRange> uncovered() const;

  // Reduces a part of the scan of a group's store to what belongs in the merged store. Leases are
  // marked as ended, which affects only those that the system group's state does not name earlier.
  void filter(GroupId group, std::vector<kv::Saved>& part);
  // Removes the keys that groups have taken over from a part of the system group's state.
  void filter_system(std::vector<kv::Saved>& part) const;
  // After all scans: one key that a decided transaction writes. Empty at the end.
  [[nodiscard]] std::vector<kv::Saved> next_write();

 private:
  struct Copy {
    std::optional<GroupId> group;
    std::pair<MapNumber, bool> rank;  // its latest move, and whether that move is complete
    friend bool operator==(const Copy&, const Copy&) = default;
  };

  kv::Revision revision_;
  Intervals<Copy> copies_;
  std::map<std::pair<GroupId, std::string>, Lock> locks_;
  std::map<TransactionId, std::vector<Intent>> decisions_;
  std::map<std::string, Intent> writes_;  // decided, and not applied by the key's group
};

}  // namespace lockstep::groups
