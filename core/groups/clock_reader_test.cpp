#include "core/groups/clock_reader.hpp"

#include "core/groups/cluster_for_tests.hpp"

namespace lockstep::groups {
namespace {

// Of a put at that node, once the node knows the way.
std::int64_t round_trips_of_put(TestCluster& cluster, std::uint32_t at) {
  cluster.revision_of(cluster.begin_put(at, "k"));
  const Instant begun = cluster.now;
  cluster.revision_of(cluster.begin_put(at, "k"));
  const std::int64_t round_trip = 2 * cluster.delay.ns();
  return ((cluster.now - begun).ns() + round_trip - 1) / round_trip;
}

TEST_CASE("a put takes two round trips with five voters in the map group") {
  for (const std::uint32_t leader : {1U, 3U, 6U}) {  // the map's leader, a voter and neither
    CAPTURE(leader);
    TestCluster cluster(6, TestCluster::layout({{1, 2, 3, 4, 5}, {leader, 4, 5}}, {{"", 1}}));
    CHECK(round_trips_of_put(cluster, leader) == 2);
    cluster.isolated = {leader == 1 ? 3U : 1U, 2};
    cluster.run(seconds(2));
    CHECK(round_trips_of_put(cluster, leader) == 2);
  }
}

TEST_CASE("the leader confirms a reading at level 5, and for a node that reaches no other voter") {
  const ShardMap map = TestCluster::layout({{1, 2, 3, 4, 5}, {5, 1}}, {{"", 1}});
  TestCluster old(5, map, one_store_level), cluster(5, map);
  CHECK(round_trips_of_put(old, 5) == 3);
  cluster.cut_links = {{5, 2}, {5, 3}, {5, 4}};
  CHECK(round_trips_of_put(cluster, 5) == 3);
  cluster.cut_links.clear();
  CHECK(round_trips_of_put(cluster, 5) == 2);
}

TEST_CASE("a reading needs a majority of the old and of the new voters without a later term") {
  const auto voter = [](std::uint32_t id) { return raft::Member{NodeId(id), FolderId(id)}; };
  Router router({.raft = {}, .map_members = {NodeId(1)}, .limits = {}}, 1);
  Router::Out out;
  const ClockReader::Context context{{}, nullptr, router, out};
  ClockReader reader(NodeId(9), milliseconds(10));
  const Ticket ticket = reader.begin(context, {});
  const raft::Term term(7);
  const ClockReading reading{{kv::Revision(10), 4},
                             {voter(1), term},
                             {voter(1), voter(2), voter(3), voter(4), voter(5)},
                             {voter(1), voter(6), voter(7)}};
  const auto is_confirmed_by = [&](raft::Member member, raft::Term its) {
    return reader.hear(context, ticket, {member, its}).has_value();
  };
  REQUIRE_FALSE(reader.end_call(context, ticket, reading));
  CHECK_FALSE(is_confirmed_by(voter(2), term));
  SUBCASE("of the new voters") {
    CHECK_FALSE(is_confirmed_by(voter(6), term));
    CHECK_FALSE(is_confirmed_by(voter(2), term));
    CHECK_FALSE(is_confirmed_by(voter(3), term.next()));
    CHECK_FALSE(is_confirmed_by({NodeId(4), FolderId(44)}, term));  // it has lost its disk
    CHECK(is_confirmed_by(voter(5), term));
  }
  SUBCASE("of the old voters") {
    CHECK_FALSE(is_confirmed_by(voter(3), term));
    CHECK(is_confirmed_by(voter(6), term));
  }
  CHECK_FALSE(router.due());
}

}  // namespace
}  // namespace lockstep::groups
