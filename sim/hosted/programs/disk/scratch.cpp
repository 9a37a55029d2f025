#include "sim/hosted/programs/disk/scratch.hpp"

#include <dirent.h>
#include <signal.h>
#include <sys/statvfs.h>
#include <sys/wait.h>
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

[[noreturn]] void remove_when_abandoned(const std::string& path, int lifeline) {
  setsid();
  for (const int number : {SIGINT, SIGTERM, SIGHUP}) signal(number, SIG_IGN);
  dup2(lifeline, STDIN_FILENO);
  closefrom(STDIN_FILENO + 1);
  char byte = 0;
  while (read(STDIN_FILENO, &byte, 1) < 0 && errno == EINTR) {
  }
  // A program that is being killed may still complete a call.
  for (int tries = 0; tries < 100 && !remove_tree(path); ++tries) usleep(10'000);
  _exit(0);
}

}  // namespace

std::shared_ptr<DiskScratch> DiskScratch::shared() {
  thread_local std::weak_ptr<DiskScratch> current;
  std::shared_ptr<DiskScratch> scratch = current.lock();
  if (!scratch) current = scratch = std::make_shared<DiskScratch>();
  return scratch;
}

DiskScratch::DiskScratch() : path_(scratch_parent() + "/lockstep-disks-XXXXXX") {
  check_scratch(mkdtemp(path_.data()) == nullptr ? -1 : 0);
  path_ = std::filesystem::canonical(path_);
  cleaner_ = fork();
  if (cleaner_ == 0) remove_when_abandoned(path_, lifeline_.reader.get());
  if (cleaner_ > 0) return;
  rmdir(path_.c_str());
  supervisor::throw_errno("cannot start a process");
}

DiskScratch::~DiskScratch() {
  remove_tree(path_);
  kill(cleaner_, SIGKILL);
  while (waitpid(cleaner_, nullptr, 0) < 0 && errno == EINTR) {
  }
}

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
