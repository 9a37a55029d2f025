// NewCluster: writes a cluster of one member into a data folder, with the values of an old one. For
// restore and recover.
//
// It has a new id, so old members are refused, and no sessions, so old clients are. Its indexes and
// terms are above any that the old one can have reached by now: an index names a session, and tells
// a reader of the log where it was.
//
// Until finish() a folder that had a log is what it was, and one that had none starts no node.
// Throws net::StorageFailed.
#pragma once

#include <string>
#include <vector>

#include "core/kv/refounding.hpp"
#include "net/storage/shared_log.hpp"
#include "node/cmd/lockstepctl/backup_file.hpp"
#include "node/cmd/lockstepctl/quiet_log.hpp"

namespace lockstep::ctl {

class NewCluster {
 public:
  NewCluster(const std::string& folder, NodeId member, const Origin& old);
  void add(std::vector<kv::Saved>&& part);
  void finish();

 private:
  void write(const raft::Record& record);

  QuietLog log_;
  net::SharedLog disk_;
  net::MachineLog& store_ = disk_.open();
  kv::Refounding records_;
};

}  // namespace lockstep::ctl
