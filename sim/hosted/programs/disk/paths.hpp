// Translates between the paths that programs see, which are the same in every run, and real ones.
//
// A node's own files are below a real folder, `root`. They are `node_folder`, and every name in one
// of the shared folders that the host does not have. All other paths are the host's.
#pragma once

#include <array>
#include <string>
#include <string_view>

namespace lockstep::sim::programs {

struct SharedFolder {
  const char* path;
  bool in_memory;
};
inline constexpr std::array<SharedFolder, 4> shared_folders{
    {{"/tmp", false}, {"/var/tmp", false}, {"/dev/shm", true}, {"/run", true}}};

// Whether the path is the folder or continues it.
[[nodiscard]] bool is_within(std::string_view path, std::string_view folder);
// Replaces "//" and "/./" with "/".
[[nodiscard]] std::string tidy_path(std::string path);

// Both return a relative path unchanged.
[[nodiscard]] std::string to_real_path(const std::string& root, std::string_view seen);
[[nodiscard]] std::string to_seen_path(const std::string& root, std::string_view real);

// For messages: relative to the node's folder, if the path is in there.
[[nodiscard]] std::string label_of_path(const std::string& seen);

// The target of a symbolic link. After a failure, the result is empty and errno is set.
[[nodiscard]] std::string link_target(const std::string& path);

}  // namespace lockstep::sim::programs
