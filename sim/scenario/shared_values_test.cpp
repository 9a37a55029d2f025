#include "sim/scenario/shared_values.hpp"

#include <doctest/doctest.h>

#include "sim/scenario/stories_for_tests.hpp"

namespace lockstep::sim {
namespace {

TEST_CASE("a value stands for a whole text or a part, and is set and swept in one place") {
  const std::string keys = R"("values": {"n": 5, "far": 7}, "nodes": "${n}", "down": ["n${n}"],
      "network": {"latency": "uniform ${n}..${far} ms"}, "sweep": {"values.n": [3, 4]})";
  const Scenario five = story_with(keys);
  CHECK(five.nodes == 5);
  CHECK(five.network.latency.high == milliseconds(7));
  CHECK(story_with(keys, {{"values.n", "6"}}).down == std::vector{NodeId(6)});
  CHECK(scenario_at(five, sweep_points(five.sweep)[1]).down == std::vector{NodeId(4)});
}

TEST_CASE("without values a text means what it says") {
  CHECK(story_with(R"("why": "${price")").why == "${price");
}

TEST_CASE("values that cannot be meant are refused") {
  const std::string keys = R"("values": {"size": 5}, "nodes": "${size}")";
  CHECK(says(flaw_of_story(keys, {{"why", "${sise}"}}), "did you mean 'size'?"));
  CHECK(says(flaw_of_story(keys, {{"why", "${size"}}), "is not closed"));
  CHECK(says(flaw_of_story(keys, {{"values.sise", "3"}}), "nothing uses ${sise}"));
  CHECK(says(flaw_of_story(keys + R"(, "sweep": {"values.n": [1]})"), "nothing uses ${n}"));
  CHECK(says(flaw_of_story(keys, {{"values.size", "${size}"}}), "cannot refer to another"));
  CHECK(says(flaw_of_story(R"("values": {"n": 0}, "nodes": "${n}")"), "story:2:17: nodes: 0"));
  CHECK(says(flaw_of_story(R"("why": "${a}${a}")", {{"values.a", std::string(600'000, 'a')}}),
             "exceed 1 MiB"));
}

}  // namespace
}  // namespace lockstep::sim
