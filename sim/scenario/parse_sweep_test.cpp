#include <doctest/doctest.h>

#include "sim/scenario/stories_for_tests.hpp"

namespace lockstep::sim {
namespace {

TEST_CASE("paired axes advance together, and are crossed with the others") {
  const std::string keys = R"("sweep": {"nodes": [3, 5], "disk.lies": [true, false],
      "why": ["a", "b"], "paired": [["why", "nodes"]]})";
  std::string points;
  for (const Overrides& point : sweep_points(story_with(keys).sweep))
    points += point[0].second + point[1].second + point[2].second + " ";
  CHECK(points == R"(3true"a" 3false"a" 5true"b" 5false"b" )");
  CHECK(says(flaw_of_story(keys, {{"sweep.nodes", "[3]"}}), "give it 2"));
  CHECK(says(flaw_of_story(keys, {{"sweep.paired[0][0]", "nodes"}}), "paired twice"));
  CHECK(says(flaw_of_story(keys, {{"sweep.paired[0][0]", "node"}}), "did you mean 'nodes'?"));
}

TEST_CASE("a case has its own config, in which other axes still count") {
  const Scenario all = story_with(R"("workload": {"clients": 1}, "sweep": {
      "config.heartbeat": ["9 ms"],
      "protocol": {"bully": {"config": {"answer_timeout": "7 ms"}, "workload": null},
                   "eager": {"protocol": "raft", "config.pre_vote": false}}})");
  const auto points = sweep_points(all.sweep);
  REQUIRE(points.size() == 2);
  CHECK(scenario_at(all, points[0]).protocol == "bully");
  CHECK(scenario_at(all, points[0]).config == R"({"answer_timeout":"7 ms","heartbeat":"9 ms"})");
  CHECK(scenario_at(all, points[1]).workload.clients == 1);
  CHECK(points[1][1].second == R"("eager")");
  CHECK(says(flaw_of_story(R"("sweep": {"protocol": {"paxos": {}}})"), "'paxos' is not known"));
  CHECK(says(flaw_of_story(R"("sweep": {"seed": {"a": {}}})"), "already has a column"));
}

}  // namespace
}  // namespace lockstep::sim
