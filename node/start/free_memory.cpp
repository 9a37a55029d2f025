#include "node/start/free_memory.hpp"

#include <sys/resource.h>

#include <algorithm>
#include <fstream>
#include <iterator>
#include <optional>

#include "node/config/control_groups.hpp"
#include "node/vitals/proc.hpp"

namespace lockstep::node {
namespace {

std::string text_of(const std::string& path) {
  std::ifstream file(path);
  return {std::istreambuf_iterator<char>(file), {}};
}

std::uint64_t rest(std::uint64_t whole, std::uint64_t used) {
  return whole - std::min(whole, used);
}

// Of a group with a limit, with as much of the machine's swap as it may use; nothing of another
// one.
std::optional<std::uint64_t> left_in(const std::string& group, std::uint64_t swap) {
  const auto limit = parse_bytes(text_of(group + "/memory.max"));
  const auto current = parse_bytes(text_of(group + "/memory.current"));
  if (!limit || !current) return std::nullopt;
  const std::string counts = text_of(group + "/memory.stat");
  const std::uint64_t files = parse_count(counts, "inactive_file").value_or(0) +
                              parse_count(counts, "active_file").value_or(0);
  if (const auto most = parse_bytes(text_of(group + "/memory.swap.max"))) {
    const auto swapped = parse_bytes(text_of(group + "/memory.swap.current")).value_or(0);
    swap = std::min(swap, rest(*most, swapped));
  }
  return rest(*limit, rest(*current, files)) + swap;
}

std::optional<std::uint64_t> left_of_process(const std::string& proc) {
  rlimit limit{};
  if (getrlimit(RLIMIT_AS, &limit) != 0 || limit.rlim_cur == RLIM_INFINITY) return std::nullopt;
  const auto used = parse_count(text_of(proc + "/self/status"), "VmSize:\t");
  return rest(limit.rlim_cur, used.value_or(0) * 1024);
}

}  // namespace

std::uint64_t free_memory(const std::string& proc, const std::string& groups) {
  std::uint64_t left = UINT64_MAX;
  const auto at_most = [&](std::optional<std::uint64_t> bytes) {
    if (bytes) left = std::min(left, *bytes);
  };
  const std::string machine = text_of(proc + "/meminfo");
  const std::uint64_t swap = parse_count(machine, "SwapFree:").value_or(0) * 1024;
  if (const auto memory = parse_meminfo(machine)) at_most(memory->total - memory->used + swap);
  for (const std::string& group : control_groups(proc + "/self/cgroup", groups))
    at_most(left_in(group, swap));
  at_most(left_of_process(proc));
  return left;
}

std::uint64_t whole_memory(const std::string& proc, const std::string& groups) {
  const auto machine = parse_meminfo(text_of(proc + "/meminfo"));
  std::uint64_t whole = machine ? machine->total : UINT64_MAX;
  for (const std::string& group : control_groups(proc + "/self/cgroup", groups))
    whole = std::min(whole, parse_bytes(text_of(group + "/memory.max")).value_or(whole));
  return whole;
}

}  // namespace lockstep::node
