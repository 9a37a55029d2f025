// A file whose contents go to Lockstep instead of the disk, so that no fault can touch them.
//
// Each open() for writing creates an empty file in memory. Processes that truncate the path, or
// write to it at the same time, therefore overwrite nothing.
#pragma once
#ifdef __x86_64__

#include <sys/types.h>

#include <cstdint>
#include <map>
#include <utility>

#include "sim/hosted/programs/disk/disk.hpp"

namespace lockstep::sim::programs {

class CapturedFile {
 public:
  explicit CapturedFile(const DiskSettings& settings) : settings_(settings) {}

  // As Extension::handle().
  bool handle(supervisor::Call& call);

 private:
  bool open(supervisor::Call& call, int path_index);
  bool write(supervisor::Call& call, int descriptor);

  const DiskSettings& settings_;
  std::map<std::pair<dev_t, ino_t>, std::uint64_t> openings_;  // their numbers
  std::uint64_t opened_ = 0;
};

}  // namespace lockstep::sim::programs

#endif
