// LeaseCollector: keeps the leases of a sharded cluster, which are in the store, in step with their
// keys, which are in the groups. For the groups that this member leads, the collector deletes the
// keys of leases that have ended, and ends the bound leases (core/kv/leases.hpp) that have no keys.
// groups::LeaseExpiry decides which those are.
#pragma once

#include <set>
#include <utility>

#include "core/groups/lease_expiry.hpp"
#include "node/store/driver.hpp"
#include "node/store/gateway.hpp"
#include "node/store/groups_service.hpp"

namespace lockstep::node {

class LeaseCollector {
 public:
  LeaseCollector(StoreDriver& host, Gateway& gateway, GroupsService& part);
  LeaseCollector(const LeaseCollector&) = delete;
  LeaseCollector& operator=(const LeaseCollector&) = delete;
  ~LeaseCollector() = default;

  // Looks at every lease of those groups once. REQUIRES: the groups are running.
  void collect(Instant now);
  // Ends a bound lease if no group has a key of it. REQUIRES: the write that the lease was granted
  // for has been decided.
  void suspect(kv::LeaseId lease) { suspects_.insert(lease); }
  // As far as this member's replica of the store knows.
  [[nodiscard]] bool has_ended(kv::LeaseId lease) const;

  void hear(NodeId from, groups::LeaseInquiry inquiry);

 private:
  void examine_suspects();
  void examine(kv::LeaseId lease);

  StoreDriver& driver_;
  Gateway& gateway_;
  GroupsService& part_;
  groups::LeaseExpiry expiry_;
  std::set<kv::LeaseId> suspects_;  // waiting to be examined
  std::size_t examining_ = 0;
};

}  // namespace lockstep::node
