// How much memory this process can still have before it is refused more or killed.
#pragma once

#include <cstdint>
#include <string>

namespace lockstep::node {

// Bytes: what the machine has left, swap included, or less where a control group or a
// limit of the process (ulimit) leaves less. Files that the kernel keeps in memory do not count,
// since they go. What cannot be read limits nothing.
[[nodiscard]] std::uint64_t free_memory(const std::string& proc = "/proc",
                                        const std::string& groups = "/sys/fs/cgroup");

// Bytes that it could have if nobody else had any: the machine's, or the lowest of those limits.
[[nodiscard]] std::uint64_t whole_memory(const std::string& proc = "/proc",
                                         const std::string& groups = "/sys/fs/cgroup");

}  // namespace lockstep::node
