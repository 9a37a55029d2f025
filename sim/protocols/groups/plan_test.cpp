#include "sim/protocols/groups/plan.hpp"

#include <doctest/doctest.h>

#include "sim/protocols/groups/operator.hpp"
#include "sim/protocols/groups/watch.hpp"
#include "sim/scenario/parse.hpp"

namespace lockstep::sim::sharded {
namespace {

// Released programs simulate a plain groups::Node with these classes.
static_assert(std::constructible_from<Operator, Console<groups::Node>&, Scenario&, Plan&>);
static_assert(std::constructible_from<Visitors, Console<groups::Node>&, Scenario&, Plan&>);
static_assert(requires(Watch & watch, groups::Node& node, Cluster<groups::Node>& cluster) {
  watch.stepped({}, {}, node, Persisted{}, {});
  watch.settled(cluster);
  watch.finished({}, cluster);
});

Plan planned(const std::string& keys) {
  return plan_of(parse_scenario(
      "story.json",
      R"({"format": 1, "title": "t", "protocol": "groups", "nodes": 7, )" + keys + "}"));
}

TEST_CASE("groups are dealt to the nodes, and shards divide the workload's keys") {
  const Plan plan = planned(R"("config": {"groups": 4, "shards": 5, "coordinators": 1},
                               "workload": {"clients": 1, "keys": 3})");
  std::string members, shards;
  for (const auto& [id, group] : plan.map.groups) {
    members += " " + group.label + "=";
    for (const NodeId member : group.members) members += std::to_string(member.value());
  }
  for (const auto& [first, owner] : plan.map.shards)
    shards += " " + first + "=" + std::to_string(owner.group.value());
  CHECK(members == " map=312 g1=123 g2=456 g3=231 g4=564");
  CHECK(shards == " =1 k1.00001=2 k2=3 k2.00003=4 k3=1");
  CHECK(plan.coordinators == std::vector{NodeId(7)});
}

TEST_CASE("teams are dealt to the groups, unless the scenario lists its shards") {
  const auto shards_of = [](const std::string& config) {
    std::string shards;
    const Plan plan = planned(R"("setup": {"teams": 3}, "config": )" + config);
    for (const auto& [first, owner] : plan.map.shards)
      shards += " " + first + "=" + std::to_string(owner.group.value());
    return shards;
  };
  CHECK(shards_of("{}") == " =1 events/t1.=1 events/t2.=2 events/t3.=1 events0=1 k5=2");
  CHECK(shards_of(R"({"shards": {"": "g2"}})") == " =2");
}

TEST_CASE("the calendar's entries are packed unless the scenario names a lower level") {
  const std::string meetings = R"("workload": {"clients": 1, "mix": {"meet": 1}})";
  CHECK(planned(meetings).node.packs_entries());
  CHECK_FALSE(planned(meetings + R"(, "config": {"level": 6})").node.packs_entries());
  CHECK_FALSE(planned(R"("workload": {"clients": 1})").node.packs_entries());
}

TEST_CASE("what cannot be a cluster of groups is refused at its place") {
  const std::pair<const char*, const char*> cases[] = {
      {R"("config": {"groups": {"a": {"joined": false}}})", "no group is joined"},
      {R"("config": {"groups": {"map": {}}})", "choose another name"},
      {R"("config": {"groups": {"a": {"members": ["n1", "n1"]}}})", "a member already"},
      {R"("config": {"coordinators": 1, "map_members": ["n7"]})", "one of the coordinators"},
      {R"("config": {"map_members": []})", "needs a member"},
      {R"("config": {"shards": {"m": "g1"}})", "no shard covers the lowest keys"},
      {R"("config": {"shards": {"": "g3"}})", "is not known"},
      {R"("config": {"raft": {"reads": "lease"}})", "leave it out"},
      {R"("setup": {"changes": [{"at": "1 s", "join": "g9"}]})", "is not known"},
      {R"("setup": {"teams": 1, "across_teams": "1/10"})", "at least two teams"},
      {R"("setup": {"changes": [{"at": "1 s"}]})", "expected one of"},
      {R"("setup": {"changes": [{"at": "1 s", "split": ""}]})", "expected a key"}};
  for (const auto& one : cases)
    CHECK_THROWS_WITH_AS(planned(one.first), doctest::Contains(one.second), ScenarioError);
}

}  // namespace
}  // namespace lockstep::sim::sharded
