// The invariants that involve the system group: the cluster level, the conversion of a plain
// cluster, and the expiry of leases. They are checked against a replay of the system group's
// committed log.
#pragma once

#include <map>
#include <string>

#include "sim/protocols/groups/ledger.hpp"
#include "sim/protocols/groups/member.hpp"

namespace lockstep::sim::sharded {

class SystemRules {
 public:
  SystemRules(const Plan& plan, store::Findings& findings, Ledger& ledger);

  void stepped(Instant now, const kv::Replica& system, const Member::Out& effects);
  // A data group has applied the call.
  void applied(Instant now, const groups::Shards& shards, const groups::Call& call);
  // No key may be left whose lease was over before `since`.
  void overdue(Instant now, Instant since);

 private:
  struct LeasedKey {
    kv::LeaseId lease;
    std::optional<Instant> expired = {};
  };

  void check_level(Instant now, const Member::Out& effects);
  void replay(Instant now, const kv::Command& command);
  void check_conversion(Instant now, const groups::Shards& shards);
  void note_expiries(Instant now);

  SystemSetup setup_;
  store::Findings& findings_;
  Ledger& ledger_;
  std::uint32_t level_;  // the highest in any member's log
  kv::Store store_;
  raft::LogIndex applied_;
  std::map<NodeId, raft::LogIndex> compared_;
  std::optional<kv::Store> frozen_;
  bool is_converted_ = false;
  std::map<std::string, LeasedKey> leased_;  // in data groups
};

}  // namespace lockstep::sim::sharded
