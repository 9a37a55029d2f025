#include "core/groups/cluster_health.hpp"

#include <algorithm>
#include <utility>

namespace lockstep::groups {
namespace {

template <class Voter, class Counts>
std::int64_t margin_of(const std::vector<Voter>& voters, const Counts& counts) {
  return std::count_if(voters.begin(), voters.end(), counts) - (std::ssize(voters) / 2 + 1);
}

// A deposed leader may not know of its successor yet.
const HealthReport* report_of_leader(const HealthReports& reports, GroupId group) {
  const HealthReport* newest = nullptr;
  for (const auto& [node, report] : reports) {
    const ReplicaReport* const replica = report.replicas.find(group);
    if (replica == nullptr || !replica->leader || replica->leader->quorums.empty()) continue;
    if (newest == nullptr || replica->term > newest->replicas.find(group)->term) newest = &report;
  }
  return newest;
}

// `planned` are the group's members according to the map, if the map lists the group.
GroupHealth assess_group(const HealthReports& reports, GroupId id, std::string label,
                         const std::vector<NodeId>& planned) {
  GroupHealth group{std::move(label), {}, planned, planned, {}};
  const HealthReport* const of_leader = report_of_leader(reports, id);
  if (of_leader == nullptr) {
    for (const auto& [node, report] : reports) {
      if (report.replicas.contains(id)) group.current.push_back(node);
    }
    return group;
  }
  const ReplicaReport& leading = *of_leader->replicas.find(id);
  const LeaderReport& leader = group.leader.emplace(*leading.leader);
  group.voters = Roster{{}, leader.quorums.front(), {}, {}}.nodes();
  if (planned.empty()) group.target = leader.wanted.empty() ? group.voters : leader.wanted;

  const auto counts = [&](const Seat& seat) {
    const HealthReport* const report = reports.find(seat.node);
    if (report == nullptr || !report->is_writable) return false;
    const ReplicaReport* const own = report->replicas.find(id);
    return own != nullptr && own->folder == seat.folder && own->term == leading.term &&
           own->follows && lockstep::is_among(leader.caught_up, seat);
  };
  for (const NodeId node : leader.members) {
    const Seats& seats = is_among(group.voters, node) ? leader.quorums.front() : leader.caught_up;
    const auto is_counted = [&](const Seat& seat) { return seat.node == node && counts(seat); };
    if (std::any_of(seats.begin(), seats.end(), is_counted)) group.current.push_back(node);
  }
  // A waiting change can take effect at any time, but only when its new voters have caught up.
  group.margin = margin_of(group.target, [&](NodeId node) {
    return is_among(group.current, node) || !is_among(group.voters, node);
  });
  for (const Seats& voters : leader.quorums)
    group.margin = std::min(group.margin, margin_of(voters, counts));
  return group;
}

std::string problem_of(const HealthReports& reports, const GroupHealth& group, bool is_changing,
                       std::size_t desired) {
  if (!group.leader) return "no leader answers; start a majority of its members";
  for (const NodeId node : group.voters) {
    if (is_among(group.current, node)) continue;
    const std::string member = "member " + std::to_string(node.value());
    if (!reports.contains(node)) return member + " does not answer; start or replace it";
    if (!reports.find(node)->is_writable)
      return member + " has a full disk, a stalled disk, or is shutting down; check its disk";
    return member + " has not caught up yet; if this persists, check its disk and network";
  }
  if (is_changing || group.leader->quorums.size() > 1 || !group.leader->wanted.empty())
    return "its members are changing";
  if (group.voters.size() >= desired) return {};
  return "it has " + std::to_string(group.voters.size()) + " of " + std::to_string(desired) +
         " replicas; if this persists, add a member or run lockstepctl groups add";
}

}  // namespace

bool ClusterHealth::has_majority(GroupId id, const std::vector<NodeId>& voters) const {
  const GroupHealth& group = *groups.find(id);
  const auto counts = [&](NodeId node) {
    return is_among(is_among(group.voters, node) ? group.current : hosts, node);
  };
  return margin_of(voters, counts) >= 0;
}

ClusterHealth assess_health(const HealthReports& reports,
                            const std::optional<ReplicaPolicy>& initial) {
  ClusterHealth health;
  for (const auto& [node, report] : reports) {
    health.answered.push_back(node);
    if (!report.runs_groups)
      health.starting.push_back(node);
    else if (report.is_writable && !report.is_coordinator)
      health.hosts.push_back(node);
  }
  std::int64_t margin = std::ssize(reports);
  const auto add = [&](GroupId id, const Group& planned, std::size_t desired) {
    const GroupHealth& group = health.groups[id] =
        assess_group(reports, id, planned.label, planned.members);
    const std::string problem = problem_of(reports, group, planned.changed != MapNumber{}, desired);
    if (!problem.empty()) health.problems.push_back("group " + group.label + ": " + problem);
    // A forming group holds no data, and is started again if its founder fails.
    if (!health.map.is_forming(id)) margin = std::min(margin, group.margin);
  };
  add(system_group, {"store", {}}, 0);
  if (const HealthReport* const of_map = initial ? report_of_leader(reports, map_group) : nullptr) {
    health.map = of_map->map;
    health.policy = of_map->policy;
    const ReplicaPolicy& policy = health.policy.is_set() ? health.policy : *initial;
    for (const auto& [id, group] : health.map.groups)
      add(id, group, policy.desired(id, health.system().voters));
  } else if (initial) {
    add(map_group, {"map", {}}, 0);
  }
  health.failures_tolerated = static_cast<std::uint32_t>(std::max<std::int64_t>(margin, 0));
  return health;
}

}  // namespace lockstep::groups
