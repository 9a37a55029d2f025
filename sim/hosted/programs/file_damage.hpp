// Damages one file in the image of a node's disk.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "core/base/random.hpp"
#include "sim/hosted/programs/disk/disk.hpp"

namespace lockstep::sim::programs {

enum class FileDamage : std::uint8_t { flip, truncate };

// `path` is relative to the node's folder. An empty pattern matches every path.
[[nodiscard]] bool matches_file_pattern(const std::string& pattern, const std::string& path);

// Chooses among the files in the node's folder that match the pattern, hold data, and are not as
// in `initial`. Returns a description such as "flipped bit 3 of byte 70 of data/log", or nothing if
// there is no such file.
[[nodiscard]] std::optional<std::string> damage_a_file(DiskImage& image, FileDamage damage,
                                                       const std::string& pattern,
                                                       const std::vector<InitialFile>& initial,
                                                       Random& random);

}  // namespace lockstep::sim::programs
