// Maintenance: an operator who restarts, wipes, adds, removes or replaces the next member as soon
// as the cluster reports healthy. Invariants: group lost, never healthy.
//
// The health, the guard of removals and the replica controller are those of real nodes. Here they
// get the reports of all nodes that a random member can reach, without messages.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "core/groups/cluster_health.hpp"
#include "sim/protocols/groups/member.hpp"
#include "sim/world/console.hpp"

namespace lockstep::sim::sharded {

class Maintenance {
 public:
  // REQUIRES: plan.setup.system, at least three nodes, and no coordinators.
  Maintenance(Console<Member>& console, const Scenario& scenario, const Plan& plan);

  void begin();

 private:
  void poll(NodeId observer);
  [[nodiscard]] groups::HealthReports reports_for(NodeId observer) const;
  void drive_membership(const groups::ClusterHealth& health);
  void take_next_step(NodeId observer, const groups::ClusterHealth& health);
  void restart_members(std::uint32_t count, bool wipes);
  void change_members(NodeId observer, const groups::ClusterHealth& health, NodeId leaving,
                      NodeId joining);
  void stop(NodeId node, bool wipes) { console_.stop_node(node.value() - 1, wipes); }
  void start_soon(NodeId node);
  void check_majority(GroupId group, const std::string& label);
  [[nodiscard]] const Member* member(NodeId node) const {
    return console_.machine(node.value() - 1);
  }

  Console<Member>& console_;
  const Plan& plan_;
  Random random_;
  groups::ReplicaPolicy policy_;
  std::vector<NodeId> voters_;  // that the operator wants; sorted
  Instant changes_from_;        // the operator asks for voters_ from then on
  Instant last_step_;
  std::string last_problem_;
};

}  // namespace lockstep::sim::sharded
