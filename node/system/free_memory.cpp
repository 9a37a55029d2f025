#include "node/system/free_memory.hpp"

#include <sys/resource.h>

#include <algorithm>
#include <fstream>
#include <iterator>
#include <optional>

#include "node/config/control_groups.hpp"
#include "node/system/proc.hpp"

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
std::optional<std::uint64_t> left_in(const MemoryGroup& group, std::uint64_t swap) {
  const auto limit = parse_bytes(text_of(group.limit));
  const auto current = parse_bytes(text_of(group.usage));
  if (!limit || !current) return std::nullopt;
  const std::string counts = text_of(group.counts);
  const std::uint64_t files = parse_count(counts, group.inactive_file).value_or(0) +
                              parse_count(counts, group.active_file).value_or(0);
  const std::uint64_t left = rest(*limit, rest(*current, files));
  const auto most = parse_bytes(text_of(group.swap_limit));
  if (!most) return left + swap;
  const std::uint64_t used = parse_bytes(text_of(group.swap_usage)).value_or(0);
  if (group.swap_includes_memory) return std::min(left + swap, rest(*most, rest(used, files)));
  return left + std::min(swap, rest(*most, used));
}

std::optional<std::uint64_t> limit_of_process(int resource) {
  rlimit limit{};
  if (getrlimit(resource, &limit) != 0 || limit.rlim_cur == RLIM_INFINITY) return std::nullopt;
  return limit.rlim_cur;
}

std::optional<std::uint64_t> left_of_process(const std::string& proc, int resource,
                                             const char* field) {
  const auto limit = limit_of_process(resource);
  if (!limit) return std::nullopt;
  return rest(*limit, parse_count(text_of(proc + "/self/status"), field).value_or(0) * 1024);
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
  for (const MemoryGroup& group : memory_groups(proc + "/self/cgroup", groups))
    at_most(left_in(group, swap));
  at_most(left_of_process(proc, RLIMIT_AS, "VmSize:\t"));
  at_most(left_of_process(proc, RLIMIT_DATA, "VmData:\t"));
  return left;
}

std::uint64_t whole_memory(const std::string& proc, const std::string& groups) {
  const auto machine = parse_meminfo(text_of(proc + "/meminfo"));
  std::uint64_t whole = machine ? machine->total : UINT64_MAX;
  for (const MemoryGroup& group : memory_groups(proc + "/self/cgroup", groups))
    whole = std::min(whole, parse_bytes(text_of(group.limit)).value_or(whole));
  for (const int resource : {RLIMIT_AS, RLIMIT_DATA})
    whole = std::min(whole, limit_of_process(resource).value_or(whole));
  return whole;
}

}  // namespace lockstep::node
