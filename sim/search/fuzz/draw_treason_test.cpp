#include "sim/world/random_faults/draw_treason.hpp"

#include <doctest/doctest.h>

#include "sim/scenario/parse.hpp"
#include "sim/search/fuzz/draw.hpp"
#include "sim/search/fuzz/shrink_rounds.hpp"
#include "sim/world/registry.hpp"

namespace lockstep::sim {
namespace {

TEST_CASE("any protocol can list only traitors or twins, without roles or settings") {
  for (const char* kind : {"traitor", "twins"}) {
    Protocol protocol = protocol_named("advanced_bully");
    protocol.attacks.emplace().survives = usual({kind});
    std::uint32_t most = 0;
    for (std::uint64_t seed = 1; seed <= 60; ++seed) {
      Sketch sketch(seed);
      draw_cluster(sketch, protocol, seed);
      draw_culprits(sketch.dice, sketch.stage);
      draw_faults(sketch, *protocol.attacks);
      sketch.scenario["duration"] = "1 h";
      sketch.scenario["config"]["quorum"] = "majority";
      const Scenario scenario = parse_scenario("drawn", sketch.scenario.dump());
      CHECK(traitors_in(scenario).size() * 3 < scenario.nodes);
      most = std::max(most, traitors_in(scenario).size());
    }
    CHECK(most == 2);
  }
}

TEST_CASE("a fault that cannot be generated is reported when the protocol is added") {
  for (const char* kind : {"change_members", "treitor"}) {
    Protocol protocol = protocol_named("advanced_bully");
    protocol.format.name = "mine";
    protocol.attacks->survives = usual({kind});
    CHECK_THROWS_WITH_AS(add_protocol(protocol), doctest::Contains(kind), std::invalid_argument);
  }
}

TEST_CASE("shrinking keeps enough nodes for the traitors") {
  const Json five = Json::parse(R"({"format": 1, "title": "t", "protocol": "advanced_bully",
    "nodes": 5, "config": {"quorum": "majority"}, "faults": [{"at": "1 s", "twins": "n1"}]})");
  const Json four = without_node(five, 5), honest_three = without_node(four, 1);
  Candidates candidates{four, without_node(four, 4), honest_three};
  keep_fair(candidates, five);
  CHECK(candidates == Candidates{four, honest_three});
}

TEST_CASE("shrinking tries each of many rare lies alone, for every message") {
  Json scenario = Json::parse(R"({"faults": [{"crash": "n2"}, {"traitor": {"does": []}}]})");
  Json& does = scenario["faults"][1]["traitor"]["does"];
  for (int add = 0; add < 8; ++add) does.push_back({{"lie", {{"add", add}, {"ratio", "1/9"}}}});
  const Candidates candidates = fewer_strategies(scenario);
  does = Json::parse(R"([{"lie": {"add": 5, "ratio": "1/1"}}])");
  CHECK(std::count(candidates.begin(), candidates.end(), scenario) == 1);
  CHECK(fewer_strategies(scenario).empty());
}

TEST_CASE("removing a node renames twins and their second copies") {
  const Json before = Json::parse(R"({"nodes": 3, "twins": ["n2"],
    "rounds": [{"leader": "n1", "partition": [["n1", "n2"], ["n2'", "n3"]]}]})");
  CHECK(without_node(before, 1) == Json::parse(R"({"nodes": 2, "twins": ["n1"],
    "rounds": [{"partition": [["n1"], ["n1'", "n2"]]}]})"));
}

}  // namespace
}  // namespace lockstep::sim
