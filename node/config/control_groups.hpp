// The control groups that this process is counted in.
#pragma once

#include <string>
#include <vector>

namespace lockstep::node {

// Folders of version 2: the process's own group first, those above it, `groups` itself
// last. In a container that last one is the container's, and may have limits; a machine's has none.
[[nodiscard]] std::vector<std::string> control_groups(
    const std::string& membership = "/proc/self/cgroup",
    const std::string& groups = "/sys/fs/cgroup");

// The same for the hierarchy of version 1 that has this controller. Empty if there is none.
[[nodiscard]] std::vector<std::string> control_groups_v1(const std::string& controller,
                                                         const std::string& membership,
                                                         const std::string& groups);

// Where a group of either version reports its memory.
struct MemoryGroup {
  std::string limit, usage, counts;        // paths
  std::string active_file, inactive_file;  // names in `counts`
  std::string swap_limit, swap_usage;      // paths
  bool swap_includes_memory = false;
};
// In the order of control_groups().
[[nodiscard]] std::vector<MemoryGroup> memory_groups(const std::string& membership,
                                                     const std::string& groups);

}  // namespace lockstep::node
