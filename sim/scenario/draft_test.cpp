#include "sim/scenario/draft.hpp"

#include <doctest/doctest.h>

#include <string>
#include <utility>
#include <variant>
#include <vector>

#include "sim/scenario/parse.hpp"
#include "sim/scenario/read_draft.hpp"

namespace lockstep::sim {
namespace {

Json scenario_with_faults(const std::string& faults) {
  return Json::parse(R"({"format": 1, "title": "t", "protocol": "raft", "faults": [)" + faults +
                     R"(], "duration": "3 s"})");
}

// The timing of each fault, or the error.
std::string timings_or_error(const auto& read) {
  try {
    std::string text;
    const Scenario scenario = read();
    for (const Fault& fault : scenario.faults) {
      text += Json{static_cast<int>(fault.when),
                   fault.from.ns(),
                   fault.until.ns(),
                   fault.period.ns(),
                   fault.times,
                   fault.lasts.value_or(Duration(-1)).ns(),
                   fault.random_lasts.has_value(),
                   fault.trigger.text,
                   fault.trigger.after.ns(),
                   key_of(fault.action)}
                  .dump();
    }
    return text;
  } catch (const ScenarioError& error) {
    return std::string("error: ") + error.what();
  }
}

constexpr const char* valid_faults[] = {
    R"({"at": "1 s", "crash": "n1", "for": "500 ms"})",
    R"({"for": "1..2 s", "crash": ["n1", "n2"], "at": "1000 ms"})",
    R"({"every": "500 ms", "pause": "leader", "for": "0.1 s"})",
    R"({"until": "2 s", "every": "500 ms", "from": "100 ms", "isolate": "n2", "for": "1 ms"})",
    R"({"random": {"until": "2 s", "times": 3}, "campaign": "n1"})",
    R"({"random": {"times": "3", "from": "1 s"}, "heal": "all"})",
    R"({"when": "any becomes leader", "after": "1 ms", "times": 2, "crash": "it"})",
    R"({"when": "n1\tstarts", "times": 2.0, "crash": "it"})",
    R"({"every": "1 s", "crash": "n1"}, {"after": "10 ms", "restart": "it"})"};

constexpr const char* invalid_faults[] = {
    R"(7)",
    R"({})",
    R"({"crash": "n1"})",
    R"({"at": "1 s"})",
    R"({"at": 1, "crash": "n1"})",
    R"({"at": "3 s", "crash": "n1"})",
    R"({"at": "1 s", "crush": "n1"})",
    R"({"at": "1 s", "crash": null})",
    R"({"at": "1 s", "crash": "it"})",
    R"({"at": "1 s", "crash": "n1", "pause": "n2"})",
    R"({"at": "1 s", "until": "2 s", "crash": "n1"})",
    R"({"at": "1 s", "every": "1 s", "crash": "n1"})",
    R"({"at": "1 s", "crash": "n1", "for": "0 s"})",
    R"({"at": "1 s", "crash": "n1", "for": "3600001 s"})",
    R"({"at": "1 s", "heal": "all", "for": "1 s"})",
    R"({"at": "1 s", "swizzle": "all"})",
    R"({"at": "1 s", "pause": "n1'"})",
    R"({"at": "1 s", "clock": {"who": "n1", "jump": "1 s"}, "for": "1 s"})",
    R"({"at": "1 s", "slow_processor": {"who": "n1", "speed": "1/2"}})",
    R"({"every": "0 s", "crash": "n1"})",
    R"({"every": "1 ns", "crash": "n1"})",
    R"({"every": "1 s", "times": 2, "crash": "n1"})",
    R"({"every": "1 s", "until": "4 s", "crash": "n1"})",
    R"({"random": 3, "crash": "n1"})",
    R"({"random": {}, "crash": "n1"})",
    R"({"random": {"times": 0}, "crash": "n1"})",
    R"({"random": {"times": 1, "at": "1 s"}, "crash": "n1"})",
    R"({"random": {"times": 1}, "from": "1 s", "crash": "n1"})",
    R"({"when": 3, "crash": "n1"})",
    R"({"when": "n9 starts", "crash": "n1"})",
    R"({"when": "n1 starts", "from": "2 s", "until": "1 s", "crash": "n1"})",
    R"({"after": "1 s", "crash": "n1"})"};

// Returns what the parser makes of the faults.
std::string check_draft_of(const char* faults) {
  CAPTURE(faults);
  const Json scenario = scenario_with_faults(faults);
  const Draft draft = draft_of(scenario);
  CHECK(written_scenario(draft).dump() == scenario.dump());
  CHECK(scenario_text(draft) == scenario.dump());
  CHECK(with_faults(scenario, faults_in(scenario)).dump() == scenario.dump());
  const std::string parsed = timings_or_error([&] { return parse_scenario("t", scenario.dump()); });
  for (int reading = 0; reading < 2; ++reading)
    CHECK(timings_or_error([&] { return read_draft("t", draft); }) == parsed);
  return parsed;
}

TEST_CASE("a draft keeps a fault as it is written, and is read as its text is") {
  for (const char* faults : valid_faults) CHECK(check_draft_of(faults).starts_with("["));
  for (const char* faults : invalid_faults) CHECK(check_draft_of(faults).starts_with("error: "));
}

TEST_CASE("an edit of a draft's fault changes only its own key") {
  DraftFault fault(Json::parse(R"({"for": "1..2 s", "crash": "n1", "at": "1000 ms"})"));
  CHECK(fault.is(FaultType::crash));
  CHECK(fault.start() == seconds(1));
  CHECK(fault.has(FaultKey::length));
  CHECK_FALSE(fault.time(FaultKey::length).has_value());
  fault.set(FaultKey::length, seconds(2));
  fault.set_action("campaign", Parameters::only(Names{"n1", "n2"}));
  CHECK(fault.is(FaultType::request));
  CHECK(fault.json().dump() == R"({"for":"2 s","campaign":["n1","n2"],"at":"1000 ms"})");

  DraftFault random(Json::parse(R"({"random": {"times": 2}, "heal": "all"})"));
  random.set(FaultKey::until, seconds(2));
  CHECK(random.json().dump() == R"({"random":{"times":2,"until":"2 s"},"heal":"all"})");
  random.erase(FaultKey::random);
  random.set(FaultKey::at, seconds(1));
  random.put_first(FaultKey::at);
  CHECK(random.json().dump() == R"({"at":"1 s","heal":"all"})");
}

TEST_CASE("a draft's fault lists its targets by the traits of its kind") {
  const auto targets = [](FaultType type, Parameters parameters) {
    return DraftFault::at(seconds(1), type, std::move(parameters)).targets();
  };
  const std::vector<Names> sides{{"n1"}, {"n2", "n3"}};
  for (const FaultType type : {FaultType::partition, FaultType::cut, FaultType::lose})
    CHECK(targets(type, Parameters::separating(type, sides[0], sides[1])) == sides);
  CHECK(targets(FaultType::crash, Parameters::only("n1")) == std::vector(1, sides[0]));
  CHECK(targets(FaultType::slow_disk, Parameters().who(sides[1]).latency(seconds(1))) ==
        std::vector(1, sides[1]));
}

TEST_CASE("a draft that was read is read anew after an edit of a fault or of its cluster") {
  Draft draft = draft_of(scenario_with_faults(R"({"when": "n1 starts", "crash": "n3"})"));
  const auto read = [&] { return read_draft("t", draft).faults.at(0); };
  CHECK(std::get<Crash>(read().action).who.at(0).id == NodeId(3));
  draft.faults[0].set_trigger({"n2", "starts"});
  CHECK(read().trigger.node == NodeId(2));
  draft.settings["nodes"] = 2;
  CHECK_THROWS_AS((void)read(), ScenarioError);
  draft.settings["nodes"] = 3;
  draft.faults[0].edit_parameters() = "n1";
  CHECK(std::get<Crash>(read().action).who.at(0).id == NodeId(1));
}

TEST_CASE("overrides do to a draft what they do to its text") {
  const Json scenario = scenario_with_faults(R"({"at": "1 s", "crash": "n3"})");
  for (const Overrides& overrides :
       {Overrides{{"network.latency", "2 ms"}}, Overrides{{"faults[0].at", "2 s"}},
        Overrides{{"nodes", "2"}}, Overrides{{"faults[1].at", "2 s"}},
        Overrides{{"values.end", "2 s"}, {"duration", "${end}"}}}) {
    CAPTURE(overrides.front().first);
    const auto read = [&] { return read_overridden("t", draft_of(scenario), overrides); };
    const auto parse = [&] { return parse_scenario("t", scenario.dump(), overrides); };
    const std::string parsed = timings_or_error(parse);
    CHECK(timings_or_error([&] { return read().scenario; }) == parsed);
    if (parsed.starts_with("["))
      CHECK(scenario_text(read().draft) == Json::parse(parse().resolved).dump());
  }
}

}  // namespace
}  // namespace lockstep::sim
