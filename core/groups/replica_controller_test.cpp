#include "core/groups/replica_controller.hpp"

#include <doctest/doctest.h>

#include "core/groups/state.hpp"
#include "core/wire/codec.hpp"

namespace lockstep::groups {
namespace {

constexpr GroupId data_group(1);

std::vector<NodeId> node_list(std::initializer_list<std::uint32_t> numbers) {
  std::vector<NodeId> nodes;
  for (const std::uint32_t number : numbers) nodes.emplace_back(number);
  return nodes;
}

// Node 1 leads every group. The map is on all nodes, and one data group is on nodes 1 to 3.
struct ReportedCluster {
  HealthReports reports;

  explicit ReportedCluster(std::uint32_t size) {
    place(system_group, roster_of(size).nodes());
    place(map_group, roster_of(size).nodes());
    place(data_group, node_list({1, 2, 3}));
    first().map.number = MapNumber(1);
    first().policy.replicas = 3;
  }
  HealthReport& first() { return reports[NodeId(1)]; }
  LeaderReport& leader(GroupId group) { return first().replicas[group].leader.value(); }
  void place(GroupId group, const std::vector<NodeId>& nodes) {
    Seats seats;
    for (const NodeId node : nodes) {
      seats.push_back({node, FolderId(1)});
      reports[node].runs_groups = true;
      reports[node].replicas[group] = {FolderId(1), raft::Term(2), true};
    }
    first().replicas[group].leader = {{seats}, {}, nodes, nodes, seats};
    if (group != system_group)
      first().map.groups[group] = {group == map_group ? "map" : "g", nodes};
  }
  void apply(const Wish& wish) { REQUIRE(!change(first().map, first().policy, {wish})); }
  [[nodiscard]] ClusterHealth health() const { return assess_health(reports, ReplicaPolicy{3}); }
  [[nodiscard]] bool plans(GroupId group, std::initializer_list<std::uint32_t> nodes) const {
    auto step = plan_replicas(health());
    return step && std::get<PlaceReplicas>(step->wish).members[group] == node_list(nodes);
  }
};

TEST_CASE("the weakest group decides how many members may fail") {
  ReportedCluster cluster(5);
  CHECK(cluster.health().is_healthy());
  CHECK(cluster.health().failures_tolerated == 1);
  cluster.place(data_group, roster_of(5).nodes());
  CHECK(cluster.health().failures_tolerated == 2);
  CHECK(!plan_replicas(cluster.health()));
}

TEST_CASE("a replica counts only if both its member and its leader confirm it") {
  ReportedCluster cluster(3);
  HealthReport& third = cluster.reports[NodeId(3)];
  LeaderReport& leader = cluster.leader(data_group);
  SUBCASE("silent") { cluster.reports.erase(NodeId(3)); }
  SUBCASE("wiped") { third.replicas.erase(data_group); }
  SUBCASE("not recorded yet") { third.replicas[data_group].folder = FolderId(9); }
  SUBCASE("full disk") { third.is_writable = false; }
  SUBCASE("behind") { leader.caught_up.pop_back(); }
  SUBCASE("the old replica is still in a quorum") {
    leader.quorums.push_back(leader.quorums.front());
    leader.quorums.back().back().folder = FolderId(9);
  }
  CHECK(!cluster.health().is_healthy());
  CHECK(cluster.health().failures_tolerated == 0);
}

TEST_CASE("the map grows to five voters unless an operator has placed it") {
  ReportedCluster cluster(7);
  cluster.place(map_group, node_list({1, 2, 3}));
  cluster.reports.erase(NodeId(4));
  CHECK(cluster.plans(map_group, {1, 2, 3, 5, 6}));
  cluster.first().policy.manual[map_group] = 3;
  CHECK(!plan_replicas(cluster.health()));
}

TEST_CASE("a vacated member gets no replicas until its id has left the cluster") {
  ReportedCluster cluster(3);
  cluster.apply(Vacate{NodeId(3), node_list({1, 2})});
  for (const GroupId group : {map_group, data_group}) cluster.place(group, node_list({1, 2}));
  CHECK(!plan_replicas(cluster.health()));
  CHECK(!cluster.health().is_healthy());
  cluster.place(system_group, node_list({1, 2, 4}));
  CHECK(cluster.plans(data_group, {1, 2, 4}));
  cluster.apply(plan_replicas(cluster.health()).value().wish);
  CHECK(cluster.first().policy.vacated.empty());
}

TEST_CASE("a replica that was moving to a member that has died moves elsewhere") {
  ReportedCluster cluster(5);
  cluster.leader(system_group).wanted = node_list({1, 2, 4, 5});
  CHECK(cluster.plans(data_group, {1, 2, 4}));
  cluster.apply(plan_replicas(cluster.health()).value().wish);
  CHECK(!plan_replicas(cluster.health()));
  cluster.reports.erase(NodeId(4));
  CHECK(cluster.plans(data_group, {1, 2, 5}));
}

TEST_CASE("a change is refused only if it leaves a group without a majority") {
  ReportedCluster cluster(5);
  cluster.reports.erase(NodeId(3));
  CHECK(!group_endangered_by(cluster.health(), RemoveReplica{data_group, NodeId(3)}));
  CHECK(
      (group_endangered_by(cluster.health(), RemoveReplica{data_group, NodeId(2)}) == data_group));
  CHECK(!group_endangered_by_removal(cluster.health(), node_list({2, 3}), {}));
  cluster.reports.erase(NodeId(2));
  CHECK((group_endangered_by_removal(cluster.health(), node_list({4, 5}), {}) == system_group));
  CHECK((group_endangered_by_removal(cluster.health(), node_list({2, 3}), {}) == data_group));
}

TEST_CASE("a snapshot keeps its old format until the replica policy is set") {
  State state(map_group, {});
  state.apply(raft::LogIndex(1), Found{NodeId(1), {}, ReportedCluster(3).first().map});
  state.apply(raft::LogIndex(2), ChangeMap{Vacate{NodeId(3), node_list({1, 2})}});
  state.begin_scan();
  CHECK(wire::decode<Head>(state.next_part(1)).has_value());
  state.end_scan();
  state.apply(raft::LogIndex(3), ChangeMap{SetReplicas{5, true}});
  state.apply(raft::LogIndex(4), ChangeMap{SetReplicas{1, true}});
  state.begin_scan();
  State restored(map_group, {});
  REQUIRE(restored.restore(state.next_part(1)));
  CHECK((restored.policy() == ReplicaPolicy{5}));
}

}  // namespace
}  // namespace lockstep::groups
