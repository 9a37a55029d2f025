// LeaseCollector: keeps the leases of a sharded cluster, which are in the store, in step with their
// keys, which are in the groups. For the groups that this member leads, the collector deletes the
// keys of leases that have ended, and ends the bound leases (core/kv/leases.hpp) that have no keys.
//
// A member can lead a group while it is cut off from the store's leader. The member then asks the
// other members which leases have ended. Any member's answer is safe, because an end is final.
#pragma once

#include <set>
#include <utility>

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

 private:
  using InGroup = std::pair<groups::GroupId, kv::LeaseId>;

  [[nodiscard]] bool should_inquire(Instant now);
  void hear(NodeId from, LeaseInquiry&& inquiry);
  void delete_keys(InGroup lease);
  void examine_suspects();
  void examine(kv::LeaseId lease);

  StoreDriver& driver_;
  Gateway& gateway_;
  GroupsService& part_;
  std::set<kv::LeaseId> ended_;     // at the previous look, or according to another member
  std::set<InGroup> deleting_;      // requests in flight
  std::set<InGroup> keyless_;       // bound leases without keys at the previous look
  std::set<kv::LeaseId> suspects_;  // waiting to be examined
  std::size_t examining_ = 0;
  raft::LogIndex applied_;  // by the store, at the previous look
  Instant inquires_at_;     // unless the store advances before then
};

}  // namespace lockstep::node
