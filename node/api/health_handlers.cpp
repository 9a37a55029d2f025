// Api, health: how many more members may fail, and the refusal of changes that would leave a group
// without a majority.
#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "node/api/api.hpp"
#include "node/config/readiness.hpp"
#include "node/services/answers.hpp"

namespace lockstep::node {
namespace {

net::HttpResponse majority_refusal(const Endangered& group) {
  std::string missing;
  for (const NodeId node : group.missing)
    missing += fmt::format("{}{}", missing.empty() ? "" : ", ", node.value());
  const std::string advice =
      missing.empty() ? "first give it a replica on another member with lockstepctl groups add"
                      : "first start these members and let them catch up: " + missing +
                            "; lockstepctl status says why a running member does not count";
  return refused(409, fmt::format("group {} would have no majority; {}", group.label, advice));
}

// Vacated members get no new replicas, and a member is vacated only to members that are running.
void choose_hosts(groups::Wish& wish, const groups::ClusterHealth& health) {
  const auto is_vacated = [&](NodeId node) {
    return groups::is_among(health.policy.vacated, node);
  };
  if (auto* const create = std::get_if<groups::CreateGroup>(&wish)) {
    std::erase_if(create->nodes, is_vacated);
    if (health.policy.is_set()) create->replicas = health.policy.replicas;
  } else if (auto* const vacate = std::get_if<groups::Vacate>(&wish)) {
    vacate->others = health.hosts;
    std::erase_if(vacate->others, [&](NodeId node) {
      return is_vacated(node) ||
             (!groups::is_among(health.system().target, node) && !health.map.needs(node));
    });
  }
}

bool changes_placement(const groups::Wish& wish) {
  return std::holds_alternative<groups::AddReplica>(wish) ||
         std::holds_alternative<groups::RemoveReplica>(wish) ||
         std::holds_alternative<groups::Vacate>(wish) ||
         std::holds_alternative<groups::CreateGroup>(wish) ||
         std::holds_alternative<groups::SetReplicas>(wish);
}

}  // namespace

std::vector<NodeId> Api::connected_members() const {
  std::vector<NodeId> reached{config_.id};
  for (const net::PeerStatus& peer : driver_.transport().status()) {
    if (peer.connected) reached.push_back(peer.id);
  }
  return reached;
}

std::vector<NodeId> Api::working_members() const {
  std::vector<NodeId> working = connected_members();
  if (const HealthMonitor::Health& health = health_.latest())
    std::erase_if(working, [&](NodeId id) { return groups::is_among(health->unwritable, id); });
  return working;
}

void Api::show_status(Exchange& exchange) {
  const auto show = [this, answer = exchange.answer](const HealthMonitor::Health& /*now_latest*/) {
    answer({200, "application/json", status_json(), {}});
  };
  exchange.request.parameter("fresh") != nullptr ? health_.assess(show) : show(health_.latest());
}

void Api::show_cluster(Exchange& exchange) {
  health_.assess([this, answer = exchange.answer](const HealthMonitor::Health& /*now_latest*/) {
    survey(answer, [this](const Overview& all) {
      Json json =
          cluster_json(all, driver_.raft().leader(), driver_.members(), connected_members());
      const HealthMonitor::Health& health = health_.latest();
      const bool is_healthy =
          json["healthy"] == true && (health ? health->is_healthy() : catch_up_.awaited().empty());
      json.update(health_json(health));
      json["healthy"] = is_healthy;
      return json;
    });
  });
}

std::string Api::obstacle_to_restart(const HealthMonitor::Health& health) const {
  if (health) return health->obstacle_to_restart;
  const std::vector<NodeId> reached = connected_members();
  for (const Seat& voter : driver_.raft().configuration().voters) {
    if (!groups::is_among(reached, voter.node))
      return fmt::format("member {} does not answer; start or replace it", voter.node.value());
  }
  return {};
}

void Api::show_readiness(Exchange& exchange) {
  net::HttpResponse own = ready(exchange.request);
  if (own.status != 200 || exchange.request.parameter("restart") == nullptr)
    return exchange.answer(std::move(own));
  health_.assess([this, text = std::move(own.body),
                  answer = exchange.answer](const HealthMonitor::Health& health) {
    const std::string obstacle = obstacle_to_restart(health);
    if (obstacle.empty()) return answer({200, "text/plain", text, {}});
    answer({503, "text/plain", readiness_label(false, redundancy_check) + obstacle + "\n", {}});
  });
}

void Api::guard_placement(groups::Wish wish, const net::HttpAnswer& answer,
                          const std::function<void(groups::Wish)>& then) {
  if (!changes_placement(wish)) return then(std::move(wish));
  health_.assess([this, wish, answer, then](const HealthMonitor::Health& health) mutable {
    if (health) {
      if (health->map.groups.empty()) return answer(no_map());
      choose_hosts(wish, *health);
      if (const auto group = endangered_by(*health, wish)) return answer(majority_refusal(*group));
    }
    health_.ensure_policy(
        [wish, answer, then](bool is_set) { is_set ? then(wish) : answer(no_map()); });
  });
}

void Api::guard_removal(const MemberChange& change, const net::HttpAnswer& answer,
                        const std::function<void()>& then) {
  const raft::Configuration& is = driver_.raft().configuration();
  std::vector<NodeId> leaving = change.remove, joining = change.promote;
  for (const Member& member : change.add) {
    if (!change.learner) joining.push_back(member.id);
  }
  if (change.cancel) {
    for (const Seat& voter : is.voters) joining.push_back(voter.node);
    for (const NodeId node : is.wanted) {
      if (!groups::is_among(joining, node)) leaving.push_back(node);
    }
  }
  if (leaving.empty()) return then();
  health_.assess([this, leaving, joining, removed = change.remove, answer,
                  then](const HealthMonitor::Health& health) mutable {
    if (health) {
      if (health_.has_map() && health->map.groups.empty()) return answer(no_map());
      if (!health->system().leader)
        return answer(answers::failed("the group store has no leader; it is safe to retry"));
      if (const auto group = endangered_by_removal(*health, leaving, joining))
        return answer(majority_refusal(*group));
      // The controller replaces the replicas of a dead learner after its removal.
      if (health->policy.is_set())
        std::erase_if(removed, [&](NodeId id) { return !groups::is_among(health->answered, id); });
    }
    unless_replicas_stay(std::move(removed), answer, then);
  });
}

// Nobody is asked before a learner goes, as the services are before a voter does.
void Api::unless_replicas_stay(std::vector<NodeId> leaving, const net::HttpAnswer& answer,
                               std::function<void()> then) {
  const auto& learners = driver_.raft().configuration().learners;
  std::erase_if(leaving, [&](NodeId id) {
    return std::none_of(learners.begin(), learners.end(),
                        [id](const raft::Member& one) { return one.node == id; });
  });
  if (leaving.empty()) return then();
  service().map_service().read_map(true, [leaving, answer, next = std::move(then)](
                                             std::optional<groups::ShardMap>&& map) {
    if (!map) return answer(no_map());
    for (const NodeId id : leaving) {
      if (map->needs(id))
        return answer(refused(
            409, fmt::format("member {0} holds replicas; run lockstepctl groups vacate {0} first",
                             id.value())));
    }
    next();
  });
}

}  // namespace lockstep::node
