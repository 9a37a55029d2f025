#include "node/store/disk_monitor.hpp"

#include <fcntl.h>
#include <fmt/format.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <memory>
#include <system_error>

#include "node/services/files/descriptor.hpp"

namespace lockstep::node {
namespace {

// Returns errno, or 0.
int sync_one_byte(const std::string& path, OpenFile& file) {
  if (!file) {
    const int fd = ::open(path.c_str(), O_WRONLY | O_CREAT | O_NOFOLLOW | O_CLOEXEC, 0600);
    if (fd < 0) return errno;
    file = std::make_shared<Descriptor>(fd);
    if (::unlink(path.c_str()) != 0) return errno;
  }
  return ::pwrite(file->fd(), "", 1, 0) < 0 || ::fdatasync(file->fd()) != 0 ? errno : 0;
}

Probe::Check check_of_disk(const std::string& folder) {
  return [path = folder + "/.probe", file = OpenFile()]() mutable -> std::string {
    const int error = sync_one_byte(path, file);
    // A lack of space or descriptors does not stop the log, whose segments are made in advance.
    if (error != EIO && error != EROFS) return {};
    return fmt::format("its disk fails ({}); repair the disk, or replace the member",
                       std::generic_category().message(error));
  };
}

}  // namespace

Duration stall_timeout(const raft::Config& config) {
  return std::max(seconds(2), config.election_timeout_high * 2);
}

// A vote that takes longer than an election timeout to write arrives too late to elect anybody.
DiskMonitor::DiskMonitor(const std::string& folder, const raft::Config& config)
    : slow_(config.election_timeout_high),
      timeout_(stall_timeout(config)),
      probe_(check_of_disk(folder), seconds(1), slow_) {}

void DiskMonitor::begin_write(Instant now, const net::SharedLog::Batch& batch) {
  std::uint64_t bytes = batch.bytes;
  for (const auto& write : batch.writes) bytes += write.second.bytes.size();
  log_.wrote(now, RecordSeq(++batches_), bytes);
}

std::string DiskMonitor::problem(Instant now) const {
  const Probe::Status probed = probe_.status();
  if (probed.slow_for < timeout_ && !log_.is_stalled(now, timeout_)) return probed.problem;
  return fmt::format(
      "its disk is stalled: writes hang, or take longer than the election timeout of {:.0f} ms; "
      "repair the disk, replace the member, or raise raft.election_timeout",
      slow_.milliseconds());
}

}  // namespace lockstep::node
