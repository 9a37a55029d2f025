// FilesService, health: whether the shared folder can be read and has free space.
#include <fmt/format.h>
#include <sys/statvfs.h>
#include <unistd.h>

#include <cerrno>
#include <system_error>

#include "node/services/files/service.hpp"

namespace lockstep::node {
namespace {

constexpr Duration folder_timeout = seconds(5);

// A member may share a read-only folder.
std::string problem_of_folder(const std::string& folder) {
  struct statvfs space {};
  if (::access((folder + "/").c_str(), R_OK | X_OK) != 0 ||
      ::statvfs(folder.c_str(), &space) != 0) {
    const std::string reason = std::generic_category().message(errno);
    return fmt::format("file sharing cannot read {} ({}); restore that folder", folder, reason);
  }
  const bool is_full = space.f_blocks > 0 && space.f_bavail == 0;
  if (!is_full || ::access(folder.c_str(), W_OK) != 0) return {};
  return fmt::format("file sharing cannot save downloads, because {} is full; free some space",
                     folder);
}

}  // namespace

Probe FilesService::probe_of(const std::string& folder) {
  return {[folder] { return problem_of_folder(folder); }, seconds(1), folder_timeout};
}

ServiceHealth FilesService::health() const {
  ServiceHealth health{.service = kind};
  const Probe::Status probed = folder_probe_.status();
  if (probed.slow_for != Duration()) {
    health.problems.emplace_back(
        "file sharing is stalled, because the shared folder does not respond; repair its disk or "
        "mount");
  } else if (!probed.problem.empty()) {
    health.problems.push_back(probed.problem);
  } else if (const std::string problem = host_.problem(); !problem.empty() && !host_.is_full()) {
    health.problems.push_back("file sharing is held up: " + problem);
  }
  return health;
}

}  // namespace lockstep::node
