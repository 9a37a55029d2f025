#include "sim/protocols/groups/maintenance.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "core/groups/replica_controller.hpp"
#include "core/text/to_text.hpp"
#include "sim/scenario/scenario.hpp"

namespace lockstep::sim::sharded {
namespace {

constexpr std::uint32_t fewest_members = 3;

const raft::Raft* raft_of_group(const Member* member, GroupId group) {
  if (member == nullptr) return nullptr;
  if (group == groups::system_group) return &member->system()->raft();
  return member->replica(group) != nullptr ? &member->replica(group)->raft() : nullptr;
}

}  // namespace

Maintenance::Maintenance(Console<Member>& console, const Scenario& scenario, const Plan& plan)
    : console_(console),
      plan_(plan),
      random_(mix_seed(scenario.seed, raft::redundancy_level)),
      voters_(plan.node.nodes) {
  const std::size_t replicas = plan.map.groups.find(GroupId(1))->members.size();
  policy_.replicas = std::max(fewest_members, static_cast<std::uint32_t>(replicas));
}

void Maintenance::begin() {
  const Duration heartbeat = plan_.node.raft.heartbeat;
  console_.at(console_.now() + random_.between(heartbeat / 20, heartbeat), [this] {
    if (const NodeId observer = random_.pick(voters_); member(observer) != nullptr) poll(observer);
    const std::optional<Duration> bound = plan_.setup.system->healthy_within;
    if (!bound || console_.now() <= last_step_ + *bound) return begin();
    console_.broke(
        {"never healthy",
         fmt::format("the operator has waited since {}: {}", to_text(last_step_), last_problem_),
         nobody, console_.now()});
  });
}

groups::HealthReports Maintenance::reports_for(NodeId observer) const {
  groups::HealthReports reports;
  for (const NodeId node : plan_.node.nodes) {
    const std::uint32_t from = observer.value() - 1, to = node.value() - 1;
    if (member(node) == nullptr || console_.is_cut(from, to) || console_.is_cut(to, from)) continue;
    reports[node] =
        groups::health_report_of(console_.clock(to), member(node)->system()->raft(), member(node));
  }
  return reports;
}

void Maintenance::poll(NodeId observer) {
  const groups::ClusterHealth health = groups::assess_health(reports_for(observer), policy_);
  last_problem_ = health.is_healthy() ? "the members do not change" : health.problems.front();
  if (health.map.groups.empty()) return;
  drive_membership(health);
  std::optional<groups::ChangeMap> step = groups::plan_replicas(health);
  if (!health.policy.is_set()) step = {groups::SetReplicas{policy_.replicas, true}};
  if (step) console_.request(observer.value() - 1, *std::move(step));
  if (health.is_healthy() && health.system().voters == voters_) take_next_step(observer, health);
}

// As on real nodes, a voter leaves only when the map no longer needs it.
void Maintenance::drive_membership(const groups::ClusterHealth& health) {
  for (const NodeId node : health.answered) {
    const raft::Raft& system = member(node)->system()->raft();
    if (system.role() != raft::RoleName::leader) continue;
    if (const auto step = system.wants_consent(console_.clock(node.value() - 1))) {
      const Roster next{RosterNumber(step->after.value()), step->voters, {}, {}};
      const auto is_needed = [&](NodeId one) {
        return !groups::is_among(next.nodes(), one) && health.map.needs(one);
      };
      if (std::none_of(system.members().begin(), system.members().end(), is_needed))
        console_.request(node.value() - 1, next);
    } else if (health.system().target != voters_ && console_.now() >= changes_from_) {
      Roster wanted;
      for (const NodeId voter : voters_) wanted.voters.push_back({voter, {}});
      console_.request(node.value() - 1, std::move(wanted));
    }
  }
}

void Maintenance::take_next_step(NodeId observer, const groups::ClusterHealth& health) {
  last_step_ = console_.now();
  std::vector<NodeId> spares = plan_.node.nodes;
  std::erase_if(spares, [&](NodeId node) { return groups::is_among(voters_, node); });
  const NodeId joining = spares.empty() || random_.below(3) == 0 ? nobody : random_.pick(spares);
  const bool may_leave = joining != nobody ? random_.below(3) > 0 : voters_.size() > fewest_members;
  const NodeId leaving = may_leave ? random_.pick(voters_) : nobody;
  if ((leaving != nobody || joining != nobody) && random_.below(2) == 0)
    change_members(observer, health, leaving, joining);
  else
    restart_members(std::max(health.failures_tolerated, 1U), random_.below(3) > 0);
  for (const auto& [id, group] : health.groups) check_majority(id, group.label);
}

void Maintenance::restart_members(std::uint32_t count, bool wipes) {
  std::vector<NodeId> chosen = voters_;
  random_.shuffle(chosen);
  chosen.resize(std::min<std::size_t>(count, chosen.size()));
  console_.narrate(
      wipes ? "member_wiped" : "member_restarted",
      fmt::format("healthy: the operator {} {}", wipes ? "wipes" : "restarts", to_text(chosen)));
  for (const NodeId node : chosen) {
    stop(node, wipes);
    start_soon(node);
  }
}

// The member that leaves is dead, vacated first, or simply running.
void Maintenance::change_members(NodeId observer, const groups::ClusterHealth& health,
                                 NodeId leaving, NodeId joining) {
  const auto listed = [](NodeId node) { return std::vector(node == nobody ? 0 : 1, node); };
  if (groups::group_endangered_by_removal(health, listed(leaving), listed(joining))) return;
  std::erase(voters_, leaving);
  if (joining != nobody)
    voters_.insert(std::lower_bound(voters_.begin(), voters_.end(), joining), joining);
  const char* const witness = joining == nobody   ? "member_removed"
                              : leaving == nobody ? "member_added"
                                                  : "member_replaced";
  console_.narrate(witness, "healthy: the operator changes the members to " + to_text(voters_));
  if (joining != nobody) {
    stop(joining, true);
    start_soon(joining);
  }
  if (leaving == nobody || random_.below(3) == 0) return;
  if (random_.below(2) == 0) return stop(leaving, true);
  console_.request(
      observer.value() - 1,
      groups::ChangeMap{groups::Vacate{leaving, health.system().voters}, health.map.number});
  changes_from_ = console_.now() + plan_.node.attempt_timeout();
}

void Maintenance::start_soon(NodeId node) {
  const Duration after = random_.between(milliseconds(1), plan_.node.attempt_timeout() * 2);
  console_.at(console_.now() + after, [this, node] { console_.start_node(node.value() - 1); });
}

// Uses no health report: the running replica with the newest log must be able to win an election.
void Maintenance::check_majority(GroupId group, const std::string& label) {
  const auto position = [](const raft::Raft* one) {
    return std::pair(one->log().last_term(), one->log().last_index());
  };
  const raft::Raft* newest = nullptr;
  for (const NodeId node : plan_.node.nodes) {
    const raft::Raft* const own = raft_of_group(member(node), group);
    if (own != nullptr && (newest == nullptr || position(own) > position(newest))) newest = own;
  }
  const auto has_majority = [&](const Seats& voters) {
    const auto votes = std::count_if(voters.begin(), voters.end(), [&](const Seat& seat) {
      const raft::Raft* const own = raft_of_group(member(seat.node), group);
      return own != nullptr && own->folder() == seat.folder;
    });
    return 2 * votes > std::ssize(voters);
  };
  if (newest != nullptr && has_majority(newest->configuration().voters) &&
      (!newest->configuration().is_joint() || has_majority(newest->configuration().outgoing)))
    return;
  console_.broke({"group lost",
                  fmt::format("the cluster reported healthy, but the operator's next step left "
                              "group {} without a majority",
                              label),
                  nobody, console_.now()});
}

}  // namespace lockstep::sim::sharded
