#include "sim/scenario/extends.hpp"

#include <doctest/doctest.h>

#include "sim/scenario/stories_for_tests.hpp"

namespace lockstep::sim {
namespace {

const std::string heir = R"("extends": "tests/scenarios/bases/far/base.json", )";

TEST_CASE("objects are merged, lists replaced, and files found from where they were named") {
  const Scenario whole = story_with(
      heir + R"("down": ["n1"], "config": {"sticky": false}, "without": ["network.loss"])");
  CHECK(whole.nodes == 5);
  CHECK(whole.down == std::vector{NodeId(1)});
  CHECK(whole.config == R"({"heartbeat":"20 ms","sticky":false})");
  CHECK(whole.network.loss.never());
  CHECK(whole.effective.find("extends") == std::string::npos);
  CHECK(parse_scenario("story", whole.effective).network == whole.network);
}

TEST_CASE("an error names the file in which the value stands") {
  CHECK(says(flaw_of_story(heir + R"("nodes": 4)"), "far/base.json:2:18: down[1]: 'n5'"));
  CHECK(says(flaw_of_story(heir + R"("config": {"stiky": true})"), "story:2:"));
  CHECK(says(flaw_of_story(heir + R"("without": ["faults"])"), "has no such key"));
  CHECK(says(flaw_of_story(R"("without": ["faults"])"), "its own 'extends'"));
  CHECK(says(flaw_of_story(R"("extends": "nowhere.json")"), "no file 'nowhere.json'"));
  CHECK(says(flaw_of_story(R"("extends": "tests/scenarios/bases/circle.json")"), "is circular"));
}

}  // namespace
}  // namespace lockstep::sim
