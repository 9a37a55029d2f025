#include "node/store/local_replicas.hpp"

#include <algorithm>
#include <set>

#include "net/driver/alarm.hpp"

namespace lockstep::node {
namespace {

bool is_up_to_date(const raft::Raft& raft) {
  // With this time, is_left_behind() allows no grace period.
  const Instant later = net::now() + raft.config().election_timeout_high;
  return raft.leader() != nobody && raft.log().term_at(raft.commit()) == raft.term() &&
         !raft.is_left_behind(later);
}

bool has_extra_copy(const groups::Shards& shards) {
  const auto& ranges = shards.tables().holdings.starts;
  return std::any_of(ranges.begin(), ranges.end(), [](const auto& one) {
    return one.second.stage == groups::Stage::arriving || one.second.stage == groups::Stage::frozen;
  });
}

// No group serves a frozen shard until its last piece arrives. Meanwhile the old copy counts.
std::uint64_t bytes_without_copies(const groups::Node& node) {
  std::set<groups::MapNumber> arriving;
  for (const groups::GroupId group : node.groups()) {
    for (const auto& one : node.replica(group)->state().shards().tables().arrivals)
      arriving.insert(one.first);
  }
  std::uint64_t bytes = 0;
  for (const groups::GroupId group : node.groups()) {
    const groups::Usage usage =
        usage_of(node.replica(group)->state().shards(), {.group = group, .is_exact = true});
    bytes += usage.stored.store;
    for (const auto& [move, amount] : usage.frozen) {
      if (arriving.contains(move)) bytes += amount.store;
    }
  }
  return bytes;
}

}  // namespace

bool LocalReplicas::has_caught_up(const groups::Node& node, groups::GroupId group) {
  const groups::Replica* const replica = node.replica(group);
  if (replica == nullptr) return false;
  const raft::Raft& raft = replica->raft();
  FolderId& known = caught_up_[group];  // a replica that is created again has another id
  if (known != raft.folder() && is_up_to_date(raft)) known = raft.folder();
  return known == raft.folder();
}

std::uint64_t LocalReplicas::key_bytes(const groups::Node& node, std::uint64_t harmless) {
  std::uint64_t bytes = 0;
  bool is_moving = false;
  for (const groups::GroupId group : node.groups()) {
    const groups::Shards& shards = node.replica(group)->state().shards();
    // The system group pays for leases.
    bytes += shards.store().stamps().weight() - shards.store().leases().size() * kv::lease_weight;
    is_moving = is_moving || has_extra_copy(shards);
  }
  if (!is_moving || bytes <= harmless) return bytes;
  if (const Instant now = net::now(); now >= next_walk_) {
    walked_bytes_ = bytes_without_copies(node);
    next_walk_ = now + (net::now() - now) * 20;  // walks take at most 5 % of the time
  }
  return walked_bytes_;
}

}  // namespace lockstep::node
