// The mappings of a stopped process.
#pragma once
#ifdef __x86_64__

#include <cstdint>
#include <string>
#include <vector>

#include "sim/hosted/supervisor/tracee.hpp"

namespace lockstep::sim::supervisor {

inline constexpr Address page_size = 4096;

struct Mapping {
  Address start = 0, end = 0, offset = 0;
  bool is_readable = false, is_writable = false, is_executable = false, is_shared = false;
  bool has_own_pages = false;  // that were written and belong to no file
  std::string path;            // or a name such as "[stack]", or empty

  // The kernel also shows anonymous shared memory as a deleted file.
  [[nodiscard]] bool has_file() const {
    return path.starts_with('/') && !path.ends_with(" (deleted)");
  }
};

// In the order of their addresses.
[[nodiscard]] std::vector<Mapping> mappings_of(const Tracee& thread);

}  // namespace lockstep::sim::supervisor

#endif
