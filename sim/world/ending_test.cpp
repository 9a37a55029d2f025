#include "sim/world/ending.hpp"

#include <doctest/doctest.h>

#include <variant>

#include "sim/scenario/parse.hpp"
#include "sim/world/subject.hpp"

namespace lockstep::sim {
namespace {

Scenario scenario_with_late_faults() {
  return parse_scenario("ending", R"({
    "format": 1, "title": "Late faults", "protocol": "raft", "duration": "2 s",
    "faults": [{"at": "1500 ms", "crash": "n1", "for": "5 s"},
               {"every": "700 ms", "crash": "n2", "for": "300 ms"}]})");
}

TEST_CASE("the ending of a protocol waits for its crashes, and restarts no node") {
  Scenario scenario = scenario_with_late_faults();
  const Instant calm = begin_final_phase(scenario);
  CHECK(calm == Instant() + milliseconds(2300));
  CHECK(scenario.final_phase == Instant() + seconds(2));
  CHECK(scenario.workload.stop == scenario.final_phase);
  REQUIRE(scenario.faults.size() == 4);
  CHECK(scenario.faults[0].lasts == milliseconds(500));
  CHECK(std::holds_alternative<Heal>(scenario.faults[2].action));
  CHECK(std::holds_alternative<Resume>(scenario.faults[3].action));
  CHECK(scenario.faults[3].from == calm);
}

TEST_CASE("a protocol with the name of another subject still ends as a protocol") {
  for (const char* name : {"programs", "maelstrom"}) {
    Scenario scenario = scenario_with_late_faults();
    ProtocolFormat format = *scenario.format;
    format.name = name;
    format.program = "own.py";
    scenario.format = &format;
    CHECK(subject_of(format).shows_steps);
    CHECK(begin_final_phase(scenario) == Instant() + milliseconds(2300));
  }
}

}  // namespace
}  // namespace lockstep::sim
