// NewCluster: writes a cluster of one member into a data folder, with the values of an old one. For
// restore and recover.
//
// It has a new id, so old members are refused, and no sessions, so old clients are. Its indexes and
// terms are above any that the old one can have reached by now: an index names a session, and tells
// a reader of the log where it was.
//
// Until finish() a folder that had a log is what it was, and one that had none starts no node.
// The new cluster begins plain. Throws net::StorageFailed, or an error of the audit database.
#pragma once

#include <optional>
#include <set>
#include <string>
#include <vector>

#include "core/kv/refounding.hpp"
#include "net/storage/shared_log.hpp"
#include "node/cmd/lockstepctl/backup_file.hpp"
#include "node/cmd/lockstepctl/quiet_log.hpp"
#include "node/cmd/lockstepctl/surviving_services.hpp"
#include "node/services/election/audit/database.hpp"
#include "node/services/kinds.hpp"

namespace lockstep::ctl {

inline constexpr const char* advice_on_sharding =
    "If this member starts with groups.count or groups.shards, the cluster becomes sharded as soon "
    "as it has groups.replicas voters";

class NewCluster {
 public:
  NewCluster(const std::string& folder, NodeId member, const Origin& old);
  void add(std::vector<kv::Saved>&& part, const std::set<kv::LeaseId>& kept_leases = {});
  // These two are for an empty folder.
  void add_messages(std::vector<lamport::Record>&& part);
  void add_audit(const std::vector<audit::Record>& part);
  // This is for a survivor's folder.
  void add_services(SurvivingServices&& services);
  void finish();

 private:
  void write(const raft::Record& record);
  void flush();
  [[nodiscard]] net::MachineLog& open(node::ServiceId service);
  void note_epoch(Epoch epoch);
  void drop_groups();

  std::string folder_;
  NodeId member_;
  Origin old_;
  std::uint64_t elapsed_seconds_;  // since the old state, generously
  QuietLog log_;
  net::SharedLog disk_;
  net::MachineLog& store_ = disk_.open();
  net::MachineLog& election_ = open(node::ServiceId::election);
  net::MachineLog& messages_ = open(node::ServiceId::messages);
  net::MachineLog& groups_ = open(node::ServiceId::groups);
  std::optional<node::AuditDatabase> audit_;
  std::optional<Epoch> epoch_;  // the old election's highest that is known
  kv::Refounding records_;
};

}  // namespace lockstep::ctl
