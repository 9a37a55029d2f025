// The znodes that a load writes and reads. Unlike a key of etcd or of ours, one must be created
// first.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

namespace lockstep::processes::zookeeper {

[[nodiscard]] std::string path_of(unsigned key);  // "/key-0"

// Throws std::runtime_error with a sentence when one cannot be created.
void create_keys(std::uint16_t port, unsigned keys, unsigned value_bytes);

inline constexpr const char* item_parent = "/item";
inline constexpr const char* busy_parent = "/busy";
[[nodiscard]] std::vector<std::string> item_paths(unsigned count);  // "/item/00000", …
[[nodiscard]] std::vector<std::string> busy_paths(unsigned count);  // "/busy/0", …
// Both parents with so many children. Throws likewise.
void create_items(std::uint16_t port, unsigned items, unsigned busy_keys, unsigned value_bytes);

}  // namespace lockstep::processes::zookeeper
