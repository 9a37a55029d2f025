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

#include <set>
#include <string>
#include <vector>

#include "core/kv/refounding.hpp"
#include "core/wire/codec.hpp"
#include "net/storage/shared_log.hpp"
#include "node/cmd/lockstepctl/backup_file.hpp"
#include "node/cmd/lockstepctl/offline_service.hpp"
#include "node/cmd/lockstepctl/quiet_log.hpp"
#include "node/services/kinds.hpp"

namespace lockstep::ctl {

inline constexpr const char* advice_on_sharding =
    "If this member starts with groups.count or groups.shards, the cluster becomes sharded as soon "
    "as it has groups.replicas voters";

class NewCluster {
 public:
  // More than any cluster does. After a century the numbers are still exact in JSON.
  static constexpr std::uint64_t entries_a_second = 1'000'000;

  NewCluster(const std::string& folder, NodeId member, const Origin& old, OfflineServices services);
  void add(std::vector<kv::Saved>&& part, const std::set<kv::LeaseId>& kept_leases = {});
  // For an empty folder: a page that read_backup() has checked.
  void restore(node::ServiceId service, std::string_view page);
  // For a survivor's folder: what the services have read from the survivors.
  void add_survivors();
  void finish();

  // The rest is for the services.
  [[nodiscard]] const std::string& folder() const { return folder_; }
  [[nodiscard]] NodeId member() const { return member_; }
  [[nodiscard]] const Origin& origin() const { return old_; }
  // Since the old state, generously.
  [[nodiscard]] std::uint64_t elapsed_seconds() const { return elapsed_seconds_; }
  [[nodiscard]] net::SharedLog& disk() { return disk_; }
  [[nodiscard]] net::MachineLog& open(node::ServiceId service);
  static void append(net::MachineLog& log, const auto& record) {
    std::string bytes;
    wire::encode(record, bytes);
    log.append(bytes);
  }
  void flush();

 private:
  void write(const raft::Record& record);

  std::string folder_;
  NodeId member_;
  Origin old_;
  std::uint64_t elapsed_seconds_;
  QuietLog log_;
  net::SharedLog disk_;
  net::MachineLog& store_ = disk_.open();
  OfflineServices services_;
  kv::Refounding records_;
};

}  // namespace lockstep::ctl
