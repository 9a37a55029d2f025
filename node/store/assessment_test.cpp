#include "node/store/assessment.hpp"

#include <doctest/doctest.h>

#include <algorithm>
#include <bit>

#include "core/base/random.hpp"
#include "node/store/service_margin.hpp"

namespace lockstep::node {
namespace {

// The reports of a healthy cluster that member 1 leads.
MemberReports healthy_reports(std::uint32_t size) {
  groups::LeaderReport leader;
  for (std::uint32_t id = 1; id <= size; ++id) {
    leader.members.emplace_back(id);
    leader.caught_up.push_back({NodeId(id), FolderId(id)});
  }
  leader.heard = leader.members;
  leader.quorums = {leader.caught_up};
  MemberReports reports;
  for (const Seat& seat : leader.caught_up) {
    reports[seat.node].replicas.replicas[groups::system_group] = {seat.folder, raft::Term(1), true};
    reports[seat.node].details.emplace();
  }
  reports[NodeId(1)].replicas.replicas[groups::system_group].leader = leader;
  return reports;
}

HealthDetails& details_at(MemberReports& reports, std::uint32_t id) {
  return reports[NodeId(id)].details.value();
}

void run_service(MemberReports& reports, ServiceId service,
                 const std::vector<std::uint64_t>& weights, std::uint64_t threshold) {
  WriteQuorum quorum{{}, threshold};
  for (std::uint32_t id = 1; id <= weights.size(); ++id)
    quorum.weights[{NodeId(id), FolderId(id)}] = weights[id - 1];
  for (auto& one : reports) {
    one.second.details->services.push_back({.service = service,
                                            .mode = "some",
                                            .quorums = {quorum},
                                            .needs_leader = true,
                                            .leader = NodeId(1)});
  }
}

bool has_problem(const Assessment& health, std::string_view text) {
  return std::any_of(health.problems.begin(), health.problems.end(),
                     [&](const std::string& one) { return one.find(text) != std::string::npos; });
}

TEST_CASE("a stalled disk does not count, and its member cannot make up a majority") {
  MemberReports reports = healthy_reports(3);
  CHECK(assess_cluster(reports, {}).failures_tolerated == 1);
  reports[NodeId(2)].replicas.is_writable = false;
  details_at(reports, 2).disk = "its disk is stalled";
  const Assessment health = assess_cluster(reports, {});
  CHECK(health.failures_tolerated == 0);
  CHECK(health.obstacle_to_restart == "no more members may fail: member 2: its disk is stalled");
  CHECK(endangered_by_removal(health, {NodeId(3)}, {}).has_value());
  CHECK_FALSE(endangered_by_removal(health, {NodeId(2)}, {}).has_value());
}

TEST_CASE("one end of a cut is enough to lower the figure, and either end may be removed") {
  MemberReports reports = healthy_reports(3);
  details_at(reports, 3).unreached = {NodeId(2)};
  reports[NodeId(2)].details.reset();
  const Assessment health = assess_cluster(reports, {});
  CHECK(health.failures_tolerated == 0);
  CHECK(has_problem(health, "members 2 and 3 do not reach each other"));
  CHECK(endangered_by_removal(health, {NodeId(1)}, {}).has_value());
  CHECK_FALSE(endangered_by_removal(health, {NodeId(3)}, {}).has_value());
}

TEST_CASE("a dead member is no cut, and the figure of a member behind a cut is relayed") {
  MemberReports reports = healthy_reports(5);
  reports.erase(NodeId(5));
  for (std::uint32_t id = 1; id <= 4; ++id) details_at(reports, id).unreached = {NodeId(5)};
  CHECK(assess_cluster(reports, {}).failures_tolerated == 1);
  CHECK(assess_cluster(reports, {}).problems.size() == 1);
  details_at(reports, 4).unreached.clear();
  details_at(reports, 4).lowest = {NodeId(5), 0};
  CHECK(assess_cluster(reports, {}).failures_tolerated == 0);
}

TEST_CASE("a service counts with its own quorum, and its heaviest voters fail first") {
  MemberReports reports = healthy_reports(5);
  run_service(reports, ServiceId::election, {20, 10, 10, 10, 10}, 31);
  Assessment health = assess_cluster(reports, {});
  CHECK(health.is_healthy());
  CHECK(health.failures_tolerated == 1);
  CHECK(health.by_service["store"] == 2);
  details_at(reports, 4).services[0].leader = nobody;
  health = assess_cluster(reports, {});
  CHECK(health.failures_tolerated == 0);
  CHECK(has_problem(health, "election (some mode): member 4 knows no working leader"));
  CHECK_FALSE(health.obstacle_to_restart.empty());
}

TEST_CASE("a member counts for the message log if it has what another had a while ago") {
  MemberReports reports = healthy_reports(3);
  run_service(reports, ServiceId::messages, {1, 1, 1}, 2);
  for (std::uint32_t id = 1; id <= 3; ++id) details_at(reports, id).services[0].position = 90 / id;
  details_at(reports, 1).services[0].earlier_position = 30;
  CHECK(assess_cluster(reports, {}).failures_tolerated == 1);
  details_at(reports, 1).services[0].earlier_position = 31;
  CHECK(assess_cluster(reports, {}).failures_tolerated == 0);
}

TEST_CASE("a voter with other settings does not count, and does not hold up a restart") {
  MemberReports reports = healthy_reports(3);
  run_service(reports, ServiceId::election, {1, 1, 1}, 2);
  for (auto& [node, report] : reports)
    report.facts[ServiceId::election].settings = node == NodeId(1) ? 7 : 8;
  const Assessment health = assess_cluster(reports, {});
  CHECK(health.failures_tolerated == 0);
  CHECK(has_problem(health, "member 1 differs from member 3 in election.quorum"));
  CHECK(health.obstacle_to_restart.empty());
  SUBCASE("an older version reports no settings") { reports[NodeId(1)].facts.clear(); }
  SUBCASE("other voters have other settings") {
    for (const std::uint32_t id : {2U, 3U})
      details_at(reports, id).services[0].roster = RosterNumber(9);
  }
  CHECK(assess_cluster(reports, {}).is_healthy());
}

TEST_CASE("a member has all acknowledged writes if the voters that have more are no quorum") {
  MemberReports reports = healthy_reports(3);
  run_service(reports, ServiceId::messages, {1, 1, 1}, 2);
  const auto counts = [](std::uint64_t first, std::uint64_t second) {
    DurableCounts made;
    made[1] = first;
    made[2] = second;
    return made;
  };
  const auto holds = [&](const DurableCounts& own, std::uint64_t position = 0) {
    return holds_acknowledged_writes(ServiceId::messages, assess_cluster(reports, {}), own,
                                     position);
  };
  for (auto& [node, report] : reports)
    report.facts[ServiceId::messages].durable = counts(node.value(), 1);
  CHECK_FALSE(holds(counts(1, 1)));
  CHECK_FALSE(holds(counts(9, 0)));
  CHECK(holds(counts(2, 1)));
  reports[NodeId(2)].facts.clear();  // an older version
  details_at(reports, 2).services[0].position = 3;
  CHECK_FALSE(holds(counts(1, 1), 2));
  CHECK(holds(counts(2, 1), 3));
  reports.erase(NodeId(2));
  CHECK_FALSE(holds(counts(2, 1), 3));
  CHECK(holds(counts(3, 1), 4));
}

TEST_CASE("a restart does not wait for what only a restart can change") {
  MemberReports reports = healthy_reports(3);
  run_service(reports, ServiceId::messages, {1, 1, 1}, 3);
  bool is_healthy = true;
  SUBCASE("a service that needs every voter") {}
  SUBCASE("a member of an older version") { reports[NodeId(3)].details.reset(); }
  SUBCASE("a service that is being switched on") {
    details_at(reports, 3).services.clear();
    is_healthy = false;
  }
  SUBCASE("a problem of one member") {
    details_at(reports, 3).services[0].problems = {"restart it"};
    is_healthy = false;
  }
  const Assessment health = assess_cluster(reports, {});
  CHECK(health.failures_tolerated == 0);
  CHECK(health.is_healthy() == is_healthy);
  CHECK(health.obstacle_to_restart.empty());
}

TEST_CASE("after the tolerated failures, every survivor with a working disk reaches a majority") {
  Random random(7);
  int promises = 0;
  for (int trial = 0; trial < 300; ++trial) {
    constexpr std::uint32_t size = 7;
    MemberReports reports = healthy_reports(size);
    std::uint32_t working = 0;
    std::vector<std::uint32_t> cuts(size);  // sets of members, one bit each
    for (std::uint32_t a = 0; a < size; ++a) {
      const bool is_writable = !random.chance({1, 12});
      reports[NodeId(a + 1)].replicas.is_writable = is_writable;
      if (is_writable) working |= 1U << a;
      for (std::uint32_t b = 0; b < size; ++b) {
        if (a == b || !random.chance({1, 25})) continue;
        details_at(reports, a + 1).unreached.emplace_back(b + 1);
        cuts[a] |= 1U << b;
        cuts[b] |= 1U << a;
      }
    }
    const auto figure = static_cast<int>(assess_cluster(reports, {}).failures_tolerated);
    if (figure == 0) continue;
    ++promises;
    int fewest = size;
    for (std::uint32_t failed = 0; failed < 1U << size; ++failed) {
      const std::uint32_t left = working & ~failed;
      for (std::uint32_t a = 0; a < size && std::popcount(failed) == figure; ++a) {
        if ((left >> a & 1U) != 0) fewest = std::min(fewest, std::popcount(left & ~cuts[a]));
      }
    }
    CHECK(fewest >= 4);
  }
  CHECK(promises > 100);
}

}  // namespace
}  // namespace lockstep::node
