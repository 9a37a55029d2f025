#include "sim/hosted/programs/disk/scratch.hpp"

#include <dirent.h>
#include <sys/statvfs.h>
#include <unistd.h>

#include <cerrno>
#include <cstdint>
#include <cstdlib>
#include <filesystem>

namespace lockstep::sim::programs {
namespace {

std::string scratch_parent() {
  if (const char* chosen = std::getenv("TMPDIR"); chosen != nullptr && *chosen != '\0')
    return chosen;
  constexpr std::uint64_t least_free_bytes = 2ULL << 30;  // a container often has only 64 MiB
  struct statvfs memory {};
  const bool fits = statvfs("/dev/shm", &memory) == 0 && (memory.f_flag & ST_NOEXEC) == 0 &&
                    memory.f_bavail * memory.f_frsize >= least_free_bytes;
  return fits && access("/dev/shm", W_OK) == 0 ? "/dev/shm" : "/tmp";
}

std::string make_scratch_folder() {
  std::string path = scratch_parent() + "/lockstep-disks-XXXXXX";
  check_scratch(mkdtemp(path.data()) == nullptr ? -1 : 0);
  return std::filesystem::canonical(path);
}

}  // namespace

std::shared_ptr<DiskScratch> DiskScratch::shared() {
  thread_local std::weak_ptr<DiskScratch> current;
  std::shared_ptr<DiskScratch> scratch = current.lock();
  if (!scratch) current = scratch = std::make_shared<DiskScratch>();
  return scratch;
}

DiskScratch::DiskScratch()
    : path_(make_scratch_folder()), cleaner_([this](std::string_view) {
        // A program that is being killed may still complete a call.
        for (int tries = 0; tries < 100 && !remove_tree(path_); ++tries) usleep(10'000);
      }) {}

bool remove_tree(const std::string& path) {
  if (unlink(path.c_str()) == 0 || errno == ENOENT) return true;
  chmod(path.c_str(), S_IRWXU);
  if (DIR* const folder = opendir(path.c_str())) {
    while (const dirent* entry = readdir(folder)) {
      const std::string name = entry->d_name;
      if (name != "." && name != "..") remove_tree(path + "/" + name);
    }
    closedir(folder);
  }
  return rmdir(path.c_str()) == 0;
}

void check_scratch(long result) {
  if (result < 0)
    supervisor::throw_errno(
        "cannot keep the nodes' files; set TMPDIR to a writable folder with enough free space");
}

}  // namespace lockstep::sim::programs
