// CatchUpCheck: whether this member's replicas have caught up and count, once since its start.
//
// Replicas that the member gets later do not make it unready: the controller may give new replicas
// to all members at once. The check needs nothing new from peers, so it works during an upgrade.
#pragma once

#include <string>

#include "core/groups/shard_map.hpp"
#include "node/store/driver.hpp"

namespace lockstep::node {

class GroupsService;

class CatchUpCheck {
 public:
  CatchUpCheck(const StoreDriver& driver, GroupsService& groups)
      : driver_(driver), groups_(groups) {}

  // Call after every burst.
  void advance() {
    if (!awaited_.empty()) awaited_ = find_awaited(net::now());
  }
  // The name of a group that this member has yet to catch up with. Empty if there is none.
  [[nodiscard]] const std::string& awaited() const { return awaited_; }

 private:
  [[nodiscard]] std::string find_awaited(Instant now);
  [[nodiscard]] bool has_caught_up(Instant now, groups::GroupId id,
                                   const groups::Group& group) const;
  void refresh_map(Instant now);

  const StoreDriver& driver_;
  GroupsService& groups_;
  std::string awaited_ = "store";
  groups::ShardMap map_;
  groups::GroupId next_;  // the groups with lower ids have caught up
  Instant first_map_at_, next_read_;
  bool is_reading_ = false;
};

}  // namespace lockstep::node
