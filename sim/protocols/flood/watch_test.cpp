// What the watch of the flooding search makes of a scenario before it runs.
#include "sim/protocols/flood/watch.hpp"

#include <doctest/doctest.h>

#include <map>
#include <string>

#include "sim/protocols/flood/adaptor.hpp"
#include "sim/scenario/parse.hpp"
#include "sim/world/registry.hpp"

namespace lockstep::sim {
namespace {

Outcome search_with(const std::string& faults) {
  const Scenario scenario = parse_scenario("test", R"({
    "format": 1, "title": "t", "protocol": "flood", "nodes": 5, "duration": "20 s",
    "setup": {"files": [{"name": "song", "size": "10 KiB", "on": ["n1"]}],
              "orders": [{"at": "1 s", "node": "n4", "search": "song"},
                         {"at": "9 s", "node": "n5", "fetch": "song"}]},
    "faults": [)" + faults + "]}");
  const auto fabric = make_loop_fabric(scenario);
  return runner_of("flood")(scenario, *fabric, {});
}

TEST_CASE("who has a second copy under its name is not held to the rules, and the others are") {
  CHECK(search_with("").violations.empty());
  const Outcome twins = search_with(R"({"at": "500 ms", "twins": ["n2", "n3"]})");
  CHECK(twins.violations.empty());
  CHECK(twins.struck.size() == 1);
}

TEST_CASE("an order after the end of the run gets a warning") {
  const auto warns = [](const std::string& at) {
    const std::string start = R"({
      "format": 1, "title": "t", "protocol": "flood", "nodes": 2, "duration": "5 s",
      "setup": {"orders": [{"node": "n1", "search": "song", "at": ")";
    const Scenario scenario = parse_scenario("test", start + at + R"("}]}})");
    const auto fabric = make_loop_fabric(scenario);
    const Outcome outcome = runner_of("flood")(scenario, *fabric, {});
    return outcome.remarks.entries().contains({"unused_key", "setup.orders"});
  };
  CHECK(warns("6 s"));
  CHECK_FALSE(warns("1 s"));
}

TEST_CASE("peers that never hear one another get a warning") {
  const auto warns = [](int nodes, const std::string& keys) {
    const std::string start = R"({"format": 1, "title": "t", "protocol": "flood", "nodes": )";
    const Scenario scenario = parse_scenario("test", start + std::to_string(nodes) + keys + "}");
    const auto fabric = make_loop_fabric(scenario);
    const Outcome outcome = runner_of("flood")(scenario, *fabric, {});
    return outcome.remarks.entries().contains({"isolated_peers", ""});
  };
  CHECK(warns(3, R"(, "config": {"topology": {"shape": "erdos_renyi"}})"));
  CHECK(warns(3, R"(, "faults": [{"at": "0 s", "crash": "all"}])"));
  CHECK_FALSE(warns(3, ""));
  CHECK_FALSE(warns(1, ""));
}

// The checker sees a request, perhaps a reply, and then the end of a run of one hour.
std::string broken_by_request(const flood::Request& request, bool is_answered) {
  const Scenario scenario = parse_scenario(
      "test", R"({"format": 1, "title": "t", "protocol": "flood", "nodes": 2, "duration": "1 h"})");
  const FloodPlan plan = FloodProtocol::config(scenario);
  const Rogue peer = FloodProtocol::make(NodeId(1), scenario, plan, 1);
  FloodWatch watch(scenario, plan);
  flood::Out effects;
  if (is_answered) effects.push_back(Answer<flood::Reply>{RequestId(1), flood::Found{}});
  watch.stepped({}, NodeId(1), peer, Requested<flood::Request>{RequestId(1), request}, effects);
  watch.finished(Instant() + scenario.duration, {{&peer, nullptr}, {{0}}});
  return watch.violations().empty() ? "" : watch.violations().front().rule;
}

TEST_CASE("on an undisturbed network, every search and every fetch needs a reply") {
  CHECK(broken_by_request(flood::Search{"song"}, true).empty());
  CHECK(broken_by_request(flood::Fetch{"song"}, true).empty());
  CHECK(broken_by_request(flood::Search{"song"}, false) == "search unanswered");
  CHECK(broken_by_request(flood::Fetch{"song"}, false) == "fetch failed");
}

TEST_CASE("a file crosses a link on which a chunk takes longer than its timeout, at little cost") {
  const Scenario scenario = parse_scenario("test", R"({
    "format": 1, "title": "t", "protocol": "flood", "nodes": 2, "duration": "150 s",
    "network": {"bandwidth": "200 kbps"},
    "setup": {"files": [{"name": "film", "size": "2 MiB", "on": ["n1"]}],
              "orders": [{"at": "1 s", "node": "n2", "fetch": "film"}]}})");
  const auto fabric = make_loop_fabric(scenario);
  const Outcome outcome = runner_of("flood")(scenario, *fabric, {});
  CHECK(outcome.violations.empty());
  const std::map<std::string, double> figures(outcome.figures.begin(), outcome.figures.end());
  CHECK(figures.at("files_fetched") == 1);
  CHECK(figures.at("chunk_bytes_wasted") <= 8 * flood::chunk_size);
}

}  // namespace
}  // namespace lockstep::sim
