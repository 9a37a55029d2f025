#include "node/store/catch_up_check.hpp"

#include <utility>

#include "core/groups/health_report.hpp"
#include "node/store/groups_service.hpp"

namespace lockstep::node {

std::string CatchUpCheck::find_awaited(Instant now) {
  const raft::Raft& store = driver_.raft();
  if (!groups::is_up_to_date(now, store) || groups::replaces_lost_replica(store) ||
      driver_.replica().applied() < store.commit())
    return "store";
  // While a conversion copies the keys, the store serves them even if the groups are unavailable.
  if (!is_sharded(store.configuration().cluster, driver_.replica().store())) return {};
  if (groups_.runs()) refresh_map(now);
  if (map_.groups.empty()) return "map";
  for (auto one = map_.groups.lower_bound(next_); one != map_.groups.end(); ++one) {
    next_ = one->first;
    if (!has_caught_up(now, one->first, one->second)) return one->second.label;
  }
  map_ = {};
  return {};
}

bool CatchUpCheck::has_caught_up(Instant now, groups::GroupId id,
                                 const groups::Group& group) const {
  const NodeId self = driver_.raft().self();
  if (map_.is_forming(id) ||
      (!groups::is_among(group.members, self) && !groups::is_among(group.leaving, self)))
    return true;
  const groups::Replica* const own = groups_.machine().replica(id);
  if (own != nullptr && own->raft().leader() != nobody)
    return groups::is_up_to_date(now, own->raft()) && !groups::replaces_lost_replica(own->raft());
  // A group that has no leader must not keep a member with intact data from serving other keys.
  if (now < first_map_at_ + driver_.raft().config().election_timeout_high * 4) return false;
  return own != nullptr && own->raft().configuration().counts({self, own->raft().folder()});
}

void CatchUpCheck::refresh_map(Instant now) {
  if (is_reading_ || now < next_read_) return;
  is_reading_ = true;
  next_read_ = now + driver_.raft().config().election_timeout_low;
  groups_.ask(groups::ReadMap{map_.number, true}, [this](groups::Reply&& reply) {
    is_reading_ = false;
    auto* const newer = std::get_if<groups::ShardMap>(&reply);
    if (newer == nullptr) return;
    if (map_.groups.empty()) first_map_at_ = net::now();
    map_ = std::move(*newer);
  });
}

}  // namespace lockstep::node
