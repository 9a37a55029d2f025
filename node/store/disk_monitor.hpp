// DiskMonitor: whether the disk of the data directory completes writes in time.
//
// It watches the writes of the log. Because an idle member has none, it also syncs one byte of a
// file without a name every second.
#pragma once

#include <cstdint>
#include <string>

#include "core/base/disk_watch.hpp"
#include "core/raft/config.hpp"
#include "net/storage/shared_log.hpp"
#include "node/system/probe.hpp"

namespace lockstep::node {

// For how long a disk, a link or a replica may make no progress before the health shows it.
[[nodiscard]] Duration stall_timeout(const raft::Config& config);

class DiskMonitor {
 public:
  DiskMonitor(const std::string& folder, const raft::Config& config);

  // One batch is out at a time.
  void begin_write(Instant now, const net::SharedLog::Batch& batch);
  void end_write() { log_.persisted(RecordSeq(batches_)); }
  void delay(Duration by) { probe_.delay(by); }

  // What is wrong and what to do, or an empty string. A full disk is not reported here.
  [[nodiscard]] std::string problem(Instant now) const;

 private:
  const Duration slow_, timeout_;
  DiskWatch log_;
  std::uint64_t batches_ = 0;
  Probe probe_;
};

}  // namespace lockstep::node
