// LeaseExpiry: decides when a group deletes the keys of a lease. Leases are in the system group and
// their keys are in the data groups, so each node compares the two for the groups that it leads.
//
// A node can lead a group while it is cut off from the system group's leader. The node then asks
// the other members which leases have ended. Any member's answer is safe, because an end is final.
#pragma once

#include <map>
#include <optional>
#include <set>
#include <utility>
#include <vector>

#include "core/groups/node.hpp"
#include "core/kv/replica.hpp"

namespace lockstep::groups {

// As far as this replica of the system group knows.
[[nodiscard]] bool has_ended(const kv::Replica& system, kv::LeaseId lease);

class LeaseExpiry {
 public:
  struct Work {
    std::vector<EndLease> deletions;      // for the Node; call finished() after any reply
    std::vector<LeaseInquiry> inquiries;  // for all other members
    std::vector<kv::LeaseId> keyless;     // bound leases of which a group has lost its last key
  };

  // Looks at every lease of those groups once. `peers_level`: what all members can read.
  [[nodiscard]] Work look(Instant now, const kv::Replica& system, const Node& node,
                          std::uint32_t peers_level);
  void finished(const EndLease& deletion) { deleting_.erase({deletion.group, deletion.lease}); }
  // Returns the answer for the sender, if there is one.
  [[nodiscard]] std::optional<LeaseInquiry> hear(const kv::Replica& system, LeaseInquiry inquiry);

  friend bool operator==(const LeaseExpiry&, const LeaseExpiry&) = default;

 private:
  using InGroup = std::pair<GroupId, kv::LeaseId>;

  [[nodiscard]] bool should_inquire(Instant now, raft::LogIndex applied);

  // The earliest time of the system group's log at which each lease can expire.
  std::map<kv::LeaseId, Duration> earliest_ends_;
  std::set<kv::LeaseId> ended_;  // at the previous look, or according to another member
  std::set<InGroup> deleting_;   // requests in flight
  std::set<InGroup> keyless_;    // at the previous look
  raft::LogIndex applied_;       // by the system group, at the previous look
  Instant inquires_at_;          // unless the system group advances before then
};

}  // namespace lockstep::groups
