// The ring election of `lockstep new` in Python against the same election in C++. The C++ one runs
// in its own instantiation of the simulator, so the two share none of the code in sim/hosted.
#include <doctest/doctest.h>

#include <set>

#include "sim/hosted/definition.hpp"
#include "sim/program/common/terminal.hpp"
#include "sim/scenario/parse.hpp"
#include "sim/search/fuzz/draw.hpp"
#include "sim/world/fabric/fabric.hpp"
#include "sim/world/registry.hpp"

namespace lockstep::sim {

Protocol ring_election_protocol();

namespace {

constexpr const char* python_ring = "tools/new/python/ring_election.py";

constexpr const char* with_faults = R"({
  "format": 1, "title": "ring", "nodes": 5, "duration": "3 s",
  "network": {"latency": "uniform 1..8 ms", "loss": "1/20", "duplicate": "1/20", "reorder": "1/10"},
  "faults": [
    {"random": {"times": 2}, "crash": "leader", "for": "700 ms"},
    {"random": {"times": 1}, "partition": ["minority", "rest"], "for": "800 ms"},
    {"random": {"times": 1}, "pause": "random", "for": "300 ms"},
    {"random": {"times": 1}, "clock": {"who": "random", "jump": "200 ms"}}]})";

// Every step with its time, event, role and effects. Only the spelling is adjusted: JSON has no
// type for nodes, and Python's timers are named after their methods.
std::vector<std::string> steps_of(const char* protocol, Json json, std::set<std::string>& covered) {
  json["protocol"] = protocol;
  const Scenario scenario = parse_scenario("ring", json.dump());
  std::vector<std::string> steps;
  RunOptions options;
  options.listener = [&](TraceLine&& line) {
    std::string step = transcript_line(line);
    for (std::size_t at; (at = step.find("id=n")) != std::string::npos;) step.erase(at + 3, 1);
    for (std::size_t at; (at = step.find("_due")) != std::string::npos;) step.erase(at, 4);
    steps.push_back(std::move(step));
  };
  const auto outcome = runner_of(scenario.protocol)(scenario, *make_loop_fabric(scenario), options);
  CHECK(outcome.verdict == RunVerdict::pass);
  steps.push_back(std::to_string(outcome.figure("leader_changes")));
  steps.push_back(std::to_string(outcome.figure("recovery_ms")));
  covered.insert(outcome.witnesses.begin(), outcome.witnesses.end());
  return steps;
}

void compare_100_seeds(Json (*scenario_of)(std::uint64_t)) {
  [[maybe_unused]] static const bool added = (add_protocol(ring_election_protocol()), true);
  std::set<std::string> covered;
  for (std::uint64_t seed = 1; seed <= 100; ++seed) {
    CAPTURE(seed);
    const auto expected = steps_of("ring_election", scenario_of(seed), covered);
    const auto actual = steps_of(python_ring, scenario_of(seed), covered);
    for (std::size_t i = 0; i < std::min(actual.size(), expected.size()); ++i)
      REQUIRE(actual[i] == expected[i]);
    REQUIRE(actual.size() == expected.size());
  }
  for (const char* condition : {"restarted", "partitioned", "paused", "clock_jumped",
                                "message_lost", "message_duplicated", "leader_changed"})
    CHECK(covered.contains(condition));
}

TEST_CASE("both rings take the same steps for 100 seeds with faults") {
  compare_100_seeds([](std::uint64_t seed) {
    Json scenario = Json::parse(with_faults);
    scenario["seed"] = seed;
    return scenario;
  });
}

TEST_CASE("fuzzed: both rings take the same steps in 100 generated scenarios") {
  compare_100_seeds([](std::uint64_t seed) {
    Json scenario = draw_scenario("ring_election", seed, Budget::majority);
    // JSON messages are larger, so they take longer where bandwidth is limited.
    scenario["network"].erase("bandwidth");
    std::erase_if(scenario["faults"].get_ref<Json::array_t&>(),
                  [](const Json& fault) { return fault.contains("throttle"); });
    return scenario;
  });
}

TEST_CASE("a copy of a Python machine is equal, independent and takes the same step") {
  const auto session = protocol_in(python_ring).format.definition->open({.nodes = 3});
  const auto machine = session->make({.node = NodeId(1)});
  hosted::Effects first, second;
  machine->step(Instant(), Started<hosted::Payload>{}, first);
  const auto copy = machine->clone();
  REQUIRE(copy != nullptr);
  CHECK(copy->equals(*machine));

  first.clear();
  const hosted::Event event = Received<hosted::Payload>{NodeId(3), {"leader", R"({"id":3})"}};
  machine->step(Instant(5), event, first);
  CHECK(machine->field("leader") == "n3");
  CHECK(copy->field("leader") == "none");
  CHECK_FALSE(copy->equals(*machine));
  copy->step(Instant(5), event, second);
  CHECK((first == second));
  CHECK(copy->equals(*machine));

  second.clear();
  copy->step(Instant(6), TimerFired<hosted::Timer>{{"leader_due"}, TimerEpoch(1)}, second);
  CHECK_MESSAGE(second.empty(), "the timer was set again, so this firing is outdated");
}

}  // namespace
}  // namespace lockstep::sim
