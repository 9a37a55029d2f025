#include "node/config/control_groups.hpp"

#include <fstream>

namespace lockstep::node {
namespace {

// The group of version 2: the line "0::/path". The root's is "/", and so is one that is not known.
std::string own_group(const std::string& membership) {
  std::ifstream file(membership);
  for (std::string line; std::getline(file, line);) {
    if (line.starts_with("0::/")) return line.substr(3);
  }
  return "/";
}

std::vector<std::string> with_ancestors(const std::string& root, std::string group) {
  std::vector<std::string> folders;
  if (group == "/") group.clear();
  for (; !group.empty(); group.resize(group.rfind('/'))) folders.push_back(root + group);
  folders.push_back(root);
  return folders;
}

}  // namespace

std::vector<std::string> control_groups(const std::string& membership, const std::string& groups) {
  return with_ancestors(groups, own_group(membership));
}

// A line is "4:cpu,cpuacct:/path".
std::vector<std::string> control_groups_v1(const std::string& controller,
                                           const std::string& membership,
                                           const std::string& groups) {
  std::ifstream file(membership);
  for (std::string line; std::getline(file, line);) {
    const std::size_t first = line.find(':'), second = line.find(":/");
    if (second == std::string::npos || first == second) continue;
    const std::string controllers = "," + line.substr(first + 1, second - first - 1) + ",";
    if (controllers.find("," + controller + ",") != std::string::npos)
      return with_ancestors(groups + "/" + controller, line.substr(second + 1));
  }
  return {};
}

std::vector<MemoryGroup> memory_groups(const std::string& membership, const std::string& groups) {
  std::vector<MemoryGroup> found;
  for (const std::string& folder : control_groups_v1("memory", membership, groups)) {
    const std::string stem = folder + "/memory.";
    found.push_back({stem + "limit_in_bytes", stem + "usage_in_bytes", stem + "stat",
                     "total_active_file", "total_inactive_file", stem + "memsw.limit_in_bytes",
                     stem + "memsw.usage_in_bytes", true});
  }
  if (!found.empty()) return found;
  for (const std::string& folder : control_groups(membership, groups)) {
    const std::string stem = folder + "/memory.";
    found.push_back({stem + "max", stem + "current", stem + "stat", "active_file", "inactive_file",
                     stem + "swap.max", stem + "swap.current"});
  }
  return found;
}

}  // namespace lockstep::node
