#include "sim/hosted/maelstrom/scratch_directory.hpp"

#include <fcntl.h>
#include <sys/file.h>
#include <sys/stat.h>
#include <unistd.h>

#include <cstdlib>
#include <ctime>
#include <filesystem>

namespace lockstep::sim::maelstrom {

namespace {

namespace fs = std::filesystem;

constexpr const char* scratch_prefix = ".lockstep-maelstrom-run-";

// Invalid if somebody else holds the lock.
supervisor::Descriptor lock_directory(const fs::path& path) {
  supervisor::Descriptor file(open(path.c_str(), O_RDONLY | O_DIRECTORY | O_NOFOLLOW | O_CLOEXEC));
  return flock(file.get(), LOCK_EX | LOCK_NB) == 0 ? std::move(file) : supervisor::Descriptor();
}

void remove_abandoned(const fs::path& parent) {
  constexpr std::time_t grace_seconds = 60;  // a new directory is not locked yet
  std::error_code left_for_later;
  for (const auto& entry : fs::directory_iterator(parent, left_for_later)) {
    const fs::path& path = entry.path();
    struct stat status {};
    if (path.filename().string().starts_with(scratch_prefix) && lstat(path.c_str(), &status) == 0 &&
        status.st_uid == geteuid() && std::time(nullptr) - status.st_mtime > grace_seconds &&
        lock_directory(path).get() >= 0)
      fs::remove_all(path, left_for_later);
  }
}

}  // namespace

ScratchDirectory::ScratchDirectory() {
  const fs::path parent = fs::temp_directory_path();
  remove_abandoned(parent);
  path_ = (parent / scratch_prefix).string() + "XXXXXX";
  if (mkdtemp(path_.data()) == nullptr)
    supervisor::throw_errno("cannot create a temporary directory; check TMPDIR");
  lock_ = lock_directory(path_);
}

ScratchDirectory::~ScratchDirectory() {
  std::error_code left_for_later;
  fs::remove_all(path_, left_for_later);
}

}  // namespace lockstep::sim::maelstrom
