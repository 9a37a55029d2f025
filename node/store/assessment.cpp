#include "node/store/assessment.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "core/groups/replica_controller.hpp"
#include "node/store/service_margin.hpp"

namespace lockstep::node {
namespace {

// The figures according to one set of reports.
struct HealthView {
  groups::ClusterHealth groups;
  FlatMap<ServiceId, ServiceMargin> services;
};

HealthView view_of(const MemberReports& reports,
                   const std::optional<groups::ReplicaPolicy>& initial) {
  groups::HealthReports replicas;
  for (const auto& [node, report] : reports) replicas[node] = report.replicas;
  HealthView view{groups::assess_health(replicas, initial), {}};
  for (std::size_t place = 0; place < enumerator_count(ServiceId{}); ++place) {
    const auto service = static_cast<ServiceId>(place);
    if (auto margin = margin_of_service(service, reports, view.groups.system()))
      view.services[service] = *std::move(margin);
  }
  return view;
}

bool misses_peer(const MemberReport& report, NodeId peer) {
  return report.details && groups::is_among(report.details->unreached, peer);
}

// A poll needs both directions, so the report of either end is enough.
MemberReports reports_reaching(const MemberReports& reports, NodeId member) {
  MemberReports reached;
  for (const auto& [node, report] : reports) {
    if (!misses_peer(report, member) && !misses_peer(*reports.find(member), node))
      reached[node] = report;
  }
  return reached;
}

// A peer that nobody reaches is down, which the problems of its groups say already.
std::vector<std::string> link_problems(const MemberReports& reports) {
  const auto is_running = [&](NodeId peer) {
    return reports.contains(peer) ||
           std::any_of(reports.begin(), reports.end(), [peer](const auto& one) {
             return one.second.details && !misses_peer(one.second, peer);
           });
  };
  std::vector<std::string> problems;
  for (const auto& [node, report] : reports) {
    if (!report.details) continue;
    for (const NodeId peer : report.details->unreached) {
      const MemberReport* const other = reports.find(peer);
      const bool is_listed = peer < node && other != nullptr && misses_peer(*other, node);
      if (is_listed || !is_running(peer)) continue;
      problems.push_back(
          fmt::format("members {} and {} do not reach each other within the election timeout; "
                      "check the network between them in both directions",
                      std::min(node, peer).value(), std::max(node, peer).value()));
    }
  }
  return problems;
}

class Assessor {
 public:
  Assessor(const MemberReports& reports, const std::optional<groups::ReplicaPolicy>& initial)
      : reports_(reports), initial_(initial), whole_(view_of(reports, initial)) {
    static_cast<groups::ClusterHealth&>(health_) = whole_.groups;
    health_.problems.clear();
    health_.reports = reports;
  }

  Assessment run() && {
    include(whole_);
    add_contents();
    add_disks();
    for (std::string& problem : link_problems(reports_)) add_problem(std::move(problem));
    add_views();
    add_relayed_figures();
    // Groups may be many, and only the first problems are shown.
    const std::vector<std::string>& of_groups = whole_.groups.problems;
    if (!of_groups.empty()) add_problem(of_groups.front());
    add_services();
    for (std::size_t i = 1; i < of_groups.size(); ++i) add_problem(of_groups[i]);
    // Waiting does not help a cluster that was set up without redundancy.
    if (restart_figure_ == 0 && !first_obstacle_.empty())
      health_.obstacle_to_restart = "no more members may fail: " + first_obstacle_;
    return std::move(health_);
  }

 private:
  void add_problem(std::string problem, bool affects_restart = true) {
    if (affects_restart && first_obstacle_.empty()) first_obstacle_ = problem;
    health_.problems.push_back(std::move(problem));
  }

  void lower(std::uint32_t figure, bool affects_restart = true) {
    health_.failures_tolerated = std::min(health_.failures_tolerated, figure);
    if (affects_restart) restart_figure_ = std::min(restart_figure_, figure);
  }

  // Returns the lowest figure that a restart has to respect.
  std::uint32_t include(const HealthView& view) {
    std::uint32_t lowest = UINT32_MAX;
    const auto add = [&](std::string_view name, std::uint32_t figure, bool affects_restart) {
      const std::string key(name);
      if (!health_.by_service.insert(key, figure))
        health_.by_service[key] = std::min(health_.by_service[key], figure);
      lower(figure, affects_restart);
      if (affects_restart) lowest = std::min(lowest, figure);
    };
    add("store", view.groups.failures_tolerated, true);
    for (const auto& [service, margin] : view.services) {
      const ServiceMargin* const of_all = whole_.services.find(service);
      add(name_of(service), margin.failures_tolerated, of_all != nullptr && of_all->is_everywhere);
    }
    return lowest;
  }

  // A member whose contents differ still votes, and a restart is part of its repair.
  void add_contents() {
    FlatMap<NodeId, std::vector<PartVerdicts>> verdicts;
    for (const auto& [node, report] : reports_) verdicts[node] = report.verdicts;
    ContentHealth contents = summarise_contents(verdicts, whole_.groups);
    health_.contents = std::move(contents.by_name);
    for (std::string& problem : contents.problems) add_problem(std::move(problem), false);
  }

  void add_disks() {
    for (const auto& [node, report] : reports_) {
      if (!report.replicas.is_writable) health_.unwritable.push_back(node);
      if (report.details && !report.details->disk.empty())
        add_problem(fmt::format("member {}: {}", node.value(), report.details->disk));
    }
  }

  void add_views() {
    const auto misses_member = [this](const auto& one) {
      return std::any_of(reports_.begin(), reports_.end(),
                         [&](const auto& other) { return misses_peer(one.second, other.first); });
    };
    if (std::none_of(reports_.begin(), reports_.end(), misses_member)) return;
    for (const auto& one : reports_) {
      const MemberReports reached = reports_reaching(reports_, one.first);
      if (reached.size() == reports_.size()) continue;
      HealthView view = view_of(reached, initial_);
      const std::uint32_t figure = include(view);
      if (!health_.lowest || figure < health_.lowest->failures_tolerated)
        health_.lowest = {one.first, figure};
      health_.views[one.first] = std::move(view.groups);
    }
  }

  void add_relayed_figures() {
    for (const auto& [node, report] : reports_) {
      if (!report.details || !report.details->lowest) continue;
      const MemberFigure& relayed = *report.details->lowest;
      if (reports_.contains(relayed.member) || misses_peer(report, relayed.member) ||
          relayed.failures_tolerated >= restart_figure_)
        continue;
      lower(relayed.failures_tolerated);
      add_problem(fmt::format("member {} reaches only some of the members; check its network",
                              relayed.member.value()));
    }
  }

  // A member's own problems cost no quorum, and a restart may be their repair.
  void add_services() {
    for (const auto& [service, margin] : whole_.services) {
      if (!margin.problem.empty()) add_problem(margin.problem, margin.is_everywhere);
    }
    for (const auto& [node, report] : reports_) {
      if (!report.details) continue;
      for (const ServiceHealth& service : report.details->services) {
        for (const std::string& problem : service.problems)
          add_problem(fmt::format("member {}: {}", node.value(), problem), false);
      }
    }
  }

  const MemberReports& reports_;
  const std::optional<groups::ReplicaPolicy>& initial_;
  const HealthView whole_;
  Assessment health_;
  std::uint32_t restart_figure_ = UINT32_MAX;
  std::string first_obstacle_;
};

// A member that leaves, or that reaches no leader, does not have to agree to a change.
template <class Find>
std::optional<Endangered> endangered_in_any_view(const Assessment& health,
                                                 const std::vector<NodeId>& leaving,
                                                 const Find& find) {
  std::vector<const groups::ClusterHealth*> views{&health};
  for (const auto& [node, view] : health.views) {
    if (view.system().leader && !groups::is_among(leaving, node)) views.push_back(&view);
  }
  for (const groups::ClusterHealth* const view : views) {
    const std::optional<groups::GroupId> id = find(*view);
    if (!id) continue;
    const groups::GroupHealth& group = *view->groups.find(*id);
    Endangered endangered{group.label, group.voters};
    std::erase_if(endangered.missing,
                  [&](NodeId node) { return groups::is_among(group.current, node); });
    return endangered;
  }
  return std::nullopt;
}

}  // namespace

Assessment assess_cluster(const MemberReports& reports,
                          const std::optional<groups::ReplicaPolicy>& initial) {
  return Assessor(reports, initial).run();
}

std::optional<Endangered> endangered_by(const Assessment& health, const groups::Wish& wish) {
  std::vector<NodeId> leaving;
  if (const auto* vacate = std::get_if<groups::Vacate>(&wish)) leaving.push_back(vacate->node);
  if (const auto* one = std::get_if<groups::RemoveReplica>(&wish)) leaving.push_back(one->node);
  return endangered_in_any_view(health, leaving, [&](const groups::ClusterHealth& view) {
    return groups::group_endangered_by(view, wish);
  });
}

std::optional<Endangered> endangered_by_removal(const Assessment& health,
                                                const std::vector<NodeId>& leaving,
                                                const std::vector<NodeId>& joining) {
  return endangered_in_any_view(health, leaving, [&](groups::ClusterHealth view) {
    std::erase_if(view.answered,
                  [&](NodeId node) { return groups::is_among(health.unwritable, node); });
    return groups::group_endangered_by_removal(std::move(view), leaving, joining);
  });
}

}  // namespace lockstep::node
