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
  std::map<kv::LeaseId, Duration> ends_before = std::exchange(earliest_ends_, {});
  const Duration time = system.store().time();
  Work work;
  for (const GroupId group : node.groups()) {
    if (!node.replica(group)->leads()) continue;
    const Shards& shards = node.replica(group)->state().shards();
    for (const kv::LeaseId lease : shards.leases()) {
      earliest_ends_.insert(ends_before.extract(lease));
      Duration& end = earliest_ends_[lease];
      if (const kv::Lease* const live = system.store().leases().find(lease))
        end = live->ends.value_or(time + live->ttl);
      if (ended_before.contains(lease) || has_ended(system, lease)) {
        // Watches must not report the keys of a revoked lease as expired. In case this node never
        // saw the lease, the revoking client has until the next look to delete the keys itself.
        const bool was_revoked = time < end && has_ended(system, lease);
        ended_.insert(lease);
        if (ended_before.contains(lease) && deleting_.size() < deletions_in_flight &&
            deleting_.emplace(group, lease).second)
          work.deletions.push_back({group, lease, !was_revoked});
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
