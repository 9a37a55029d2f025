// Copies the files of an unmodified server's node into a result folder.
#pragma once

#include <cstddef>
#include <cstdint>
#include <filesystem>
#include <string>
#include <vector>

#include "sim/hosted/server_observer.hpp"

namespace lockstep::sim {

inline constexpr const char *node_files_name = "node-files", *left_out_name = "left-out.txt";

// For each node. Blocks of zeros become holes, and so count only towards the length.
struct FileLimits {
  std::uint64_t data = UINT64_MAX, length = UINT64_MAX;
};
inline constexpr FileLimits limits_of_kept_files{64ULL << 20, 1ULL << 30};

// Where the copy of a real file is, relative to the result folder: "node-files/n1/wal" for
// /node/wal, and "node-files/n1-other/tmp/a" for its own /tmp/a. Empty for a file of the host.
[[nodiscard]] std::filesystem::path kept_path(const hosted::ServerMachine& machine,
                                              const std::filesystem::path& real);

// Takes the files with the least data first. Returns a line for each file that was left out, with
// the reason, and also writes these lines to `left_out_name`. Throws OutputError if that fails.
std::vector<std::string> keep_node_files(const std::vector<hosted::ServerMachine>& machines,
                                         const std::filesystem::path& results, FileLimits limits);

// For people: where the files are, and what was left out. It ends with a line break.
[[nodiscard]] std::string node_files_text(const std::filesystem::path& results,
                                          const std::vector<std::string>& left_out);

}  // namespace lockstep::sim
