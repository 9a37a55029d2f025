#include "sim/protocols/groups/idle_groups.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <map>
#include <set>
#include <string>

#include "core/groups/transactions.hpp"
#include "sim/world/idle_remarks.hpp"

namespace lockstep::sim::sharded {
namespace {

constexpr std::uint64_t least_even_share = 20;
constexpr std::size_t most_idle_names = 8;

struct RequestCounts {
  std::uint64_t total = 0;
  std::map<groups::GroupId, std::uint64_t> by_group;  // a request counts in each of its groups
  bool has_meetings = false;
};

RequestCounts count_requests(Instant from, const groups::ShardMap& map,
                             const std::vector<HistoryOperation>& history,
                             const std::vector<store::Call>& calls) {
  RequestCounts counts;
  for (const auto& [id, group] : map.groups) {
    if (id != groups::map_group && group.joined) counts.by_group[id];
  }
  for (const auto& [first, owner] : map.shards) counts.by_group[owner.group];
  const auto add = [&](const std::vector<std::string>& keys) {
    std::set<groups::GroupId> owners;
    for (const std::string& key : keys)
      owners.insert(map.shards.find(map.shard_of(key).from)->group);
    for (const groups::GroupId owner : owners) ++counts.by_group[owner];
    ++counts.total;
  };
  for (const HistoryOperation& one : history) {
    counts.has_meetings = counts.has_meetings || one.verb == "meet";
    if (one.invoked >= from && one.verb != "meet" && one.verb != "transact") add({one.key});
  }
  for (const store::Call& call : calls) {
    if (call.sent.at >= from) add(groups::keys_of(call.asked));
  }
  return counts;
}

}  // namespace

void warn_of_idle_groups(const Workload& workload, const groups::ShardMap& map,
                         const std::vector<HistoryOperation>& history,
                         const std::vector<store::Call>& calls, Remarks& remarks) {
  if (map.shards.empty() || map.moved > 0 || !map.moves.empty()) return;
  const RequestCounts counts =
      count_requests(workload.start + workload.warm_up, map, history, calls);
  const std::uint64_t even_share = counts.total / counts.by_group.size();
  if (even_share < least_even_share) return;
  std::vector<std::string> names, details;
  for (const auto& [id, requests] : counts.by_group) {
    if (requests * 10 >= even_share) continue;
    names.push_back(map.label_of(id));
    if (names.size() <= most_idle_names)
      details.push_back(fmt::format("{} got {}", names.back(), requests));
  }
  if (names.empty()) return;
  if (names.size() > details.size()) details.emplace_back("and so on");
  remarks.add(
      idle_group,
      fmt::format("{} of {} groups stayed idle: of {} requests, {}; {}, or use fewer groups",
                  names.size(), counts.by_group.size(), counts.total, fmt::join(details, ", "),
                  counts.has_meetings ? "give each group a team with setup.teams"
                                      : "spread the keys with workload.keys and config.shards"),
      fmt::format("{}", fmt::join(names, ", ")));
}

}  // namespace lockstep::sim::sharded
