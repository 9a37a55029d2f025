#include "core/groups/lease_expiry.hpp"

namespace lockstep::groups {
namespace {

constexpr std::size_t deletions_in_flight = 1024, leases_in_an_inquiry = 16'384;
// While any lease exists, the system group's leader writes at least one entry per second.
constexpr Duration store_is_stalled_after = milliseconds(1250);
constexpr Duration between_inquiries = milliseconds(250);

}  // namespace

// A lease's id is the index of its grant, so a store that is further and lacks it has ended it.
bool has_ended(const kv::Replica& system, kv::LeaseId lease) {
  return lease.value() <= system.applied().value() &&
         system.store().leases().find(lease) == nullptr;
}

LeaseExpiry::Work LeaseExpiry::look(Instant now, const kv::Replica& system, const Node& node,
                                    std::uint32_t peers_level) {
  const std::set<kv::LeaseId> ended_before = std::exchange(ended_, {});
  const std::set<InGroup> keyless_before = std::exchange(keyless_, {});
  const bool inquires = should_inquire(now, system.applied()) && peers_level >= one_store_level;
  Work work;
  for (const GroupId group : node.groups()) {
    if (!node.replica(group)->leads()) continue;
    const Shards& shards = node.replica(group)->state().shards();
    for (const kv::LeaseId lease : shards.leases()) {
      if (ended_before.contains(lease) || has_ended(system, lease)) {
        // A client that revokes a lease has until the next look to delete the keys itself, so that
        // watches do not report them as expired.
        ended_.insert(lease);
        if (ended_before.contains(lease) && deleting_.size() < deletions_in_flight &&
            deleting_.emplace(group, lease).second)
          work.deletions.push_back({group, lease, true});
      } else if (inquires) {
        if (work.inquiries.empty() || work.inquiries.back().leases.size() == leases_in_an_inquiry)
          work.inquiries.emplace_back();
        work.inquiries.back().leases.push_back(lease);
      } else if (!shards.store().leases().has_keys(lease) &&
                 system.store().leases().is_bound(lease)) {
        // Once is enough: if another group still has keys, that group will notice when they go.
        keyless_.emplace(group, lease);
        if (!keyless_before.contains({group, lease})) work.keyless.push_back(lease);
      }
    }
  }
  return work;
}

bool LeaseExpiry::should_inquire(Instant now, raft::LogIndex applied) {
  if (std::exchange(applied_, applied) != applied) inquires_at_ = now + store_is_stalled_after;
  if (now < inquires_at_) return false;
  inquires_at_ = now + between_inquiries;
  return true;
}

std::optional<LeaseInquiry> LeaseExpiry::hear(const kv::Replica& system, LeaseInquiry inquiry) {
  if (std::exchange(inquiry.have_ended, true)) {
    ended_.insert(inquiry.leases.begin(), inquiry.leases.end());
    return std::nullopt;
  }
  std::erase_if(inquiry.leases, [&](kv::LeaseId lease) { return !has_ended(system, lease); });
  if (inquiry.leases.empty()) return std::nullopt;
  return inquiry;
}

}  // namespace lockstep::groups
