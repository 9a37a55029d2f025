// The place on the host where the disks of a run keep their files.
#pragma once

#include <memory>
#include <string>

#include "sim/hosted/supervisor/cleaner.hpp"

namespace lockstep::sim::programs {

// A folder in TMPDIR, or else in memory if there is room. It is removed with this object, and by a
// waiting child process if this process is killed.
class DiskScratch {
 public:
  [[nodiscard]] static std::shared_ptr<DiskScratch> shared();
  DiskScratch();
  DiskScratch(const DiskScratch&) = delete;
  DiskScratch& operator=(const DiskScratch&) = delete;

  // An unused name inside the folder, without symbolic links.
  [[nodiscard]] std::string new_path() { return path_ + "/" + std::to_string(++paths_); }

 private:
  std::string path_;
  int paths_ = 0;
  supervisor::Cleaner cleaner_;
};

// Removes even folders whose permissions forbid that. Returns whether nothing is left.
bool remove_tree(const std::string& path);

// Throws std::system_error for errno if the result of a call on a scratch file is negative.
void check_scratch(long result);

}  // namespace lockstep::sim::programs
