// The subjects that only the whole program registers, and their endings.
#include "sim/program/fuzz/subject.hpp"

#include <doctest/doctest.h>

#include <utility>
#include <variant>

#include "sim/hosted/maelstrom/protocol.hpp"
#include "sim/hosted/programs/protocol.hpp"
#include "sim/scenario/parse.hpp"
#include "sim/world/ending.hpp"
#include "sim/world/registry.hpp"

namespace lockstep::sim {
namespace {

// The scenario has a crash that would outlast it.
Scenario ended_scenario_of(Protocol protocol) {
  const std::string name = protocol.format.name;
  add_built_in(std::move(protocol));
  Scenario scenario = parse_scenario("ending", R"({
    "format": 1, "title": "A long crash", "protocol": "raft", "duration": "2 s",
    "faults": [{"at": "1 s", "crash": "n1", "for": "5 s"}]})");
  scenario.format = &protocol_named(name).format;
  CHECK(&subject_of(*scenario.format) == &subject_of(Json{{"protocol", name}}));
  CHECK(begin_final_phase(scenario) == Instant() + seconds(2));
  CHECK(scenario.faults.at(0).lasts == seconds(5));
  return scenario;
}

TEST_CASE("the ending of a Maelstrom program repairs what its scenario can cause") {
  const Scenario scenario = ended_scenario_of(maelstrom::maelstrom_protocol());
  REQUIRE(scenario.faults.size() == 3);
  CHECK(std::holds_alternative<Heal>(scenario.faults[1].action));
  CHECK(std::holds_alternative<Restart>(scenario.faults[2].action));
}

TEST_CASE("the ending of a server plans no repair, because it observes the faults") {
  CHECK(ended_scenario_of(programs::programs_protocol()).faults.size() == 1);
}

}  // namespace
}  // namespace lockstep::sim
