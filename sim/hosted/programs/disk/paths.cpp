#include "sim/hosted/programs/disk/paths.hpp"

#include <sys/stat.h>
#include <unistd.h>

#include <climits>

#include "sim/hosted/programs/disk/disk.hpp"

namespace lockstep::sim::programs {

bool is_within(std::string_view path, std::string_view folder) {
  return path.starts_with(folder) && (path.size() == folder.size() || path[folder.size()] == '/');
}

std::string tidy_path(std::string path) {
  for (const std::string_view needless : {"//", "/./"}) {
    for (std::size_t at = 0; (at = path.find(needless, at)) != std::string::npos;)
      path.erase(at, needless.size() - 1);
  }
  return path;
}

std::string to_real_path(const std::string& root, std::string_view seen) {
  if (!seen.starts_with('/')) return std::string(seen);
  std::string path = tidy_path(std::string(seen));
  if (const std::string above = node_folder + std::string("/.."); is_within(path, above))
    return to_real_path(root, "/" + path.substr(above.size()));
  if (is_within(path, node_folder)) return root + path;
  if (path.starts_with("/var/run/")) path.erase(0, std::string_view("/var").size());
  for (const SharedFolder& shared : shared_folders) {
    if (!is_within(path, shared.path)) continue;
    const std::string name =
        path.substr(0, path.find('/', std::string_view(shared.path).size() + 1));
    if (struct stat status{}; lstat(name.c_str(), &status) != 0) return root + path;
  }
  return std::string(seen);
}

std::string to_seen_path(const std::string& root, std::string_view real) {
  if (!is_within(real, root)) return std::string(real);
  return real == root ? "/" : std::string(real.substr(root.size()));
}

std::string label_of_path(const std::string& seen) {
  if (!is_within(seen, node_folder)) return seen;
  return seen == node_folder ? "." : seen.substr(std::string_view(node_folder).size() + 1);
}

std::string link_target(const std::string& path) {
  char target[PATH_MAX];
  const ssize_t size = readlink(path.c_str(), target, sizeof target);
  return {target, size < 0 ? 0 : static_cast<std::size_t>(size)};
}

}  // namespace lockstep::sim::programs
