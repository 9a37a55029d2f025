#include "sim/world/faults/described.hpp"

#include <algorithm>

namespace lockstep::sim {

std::string field_path(const std::string& prefix, std::string_view name) {
  return prefix.empty() ? std::string(name) : prefix + "." + std::string(name);
}

void add_field_path(const std::string& path, std::vector<std::string>& paths) {
  if (std::find(paths.begin(), paths.end(), path) == paths.end()) paths.push_back(path);
}

void sort_field_paths(std::vector<std::string>& paths) { std::sort(paths.begin(), paths.end()); }

}  // namespace lockstep::sim
