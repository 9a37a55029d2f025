#include "node/harness/capabilities.hpp"

#include <doctest/doctest.h>

#include "node/harness/protocols/protocol.hpp"
#include "sim/real/in_lockstepd.hpp"
#include "sim/scenario/parse.hpp"

namespace lockstep::processes {
namespace {

sim::Scenario with(const std::string& members, const std::string& protocol = "raft") {
  return sim::parse_scenario(
      "s.json", R"({"format":1,"title":"t","protocol":")" + protocol + "\"" + members + "}");
}

std::string refusal(const sim::Scenario& scenario) {
  try {
    require_possible(scenario);
  } catch (const sim::ScenarioError& error) {
    return error.what();
  }
  return "";
}

TEST_CASE("run --on processes starts lockstepd for exactly the protocols that it has") {
  const auto& listed = sim::protocols_in_lockstepd;
  CHECK(protocol_names() == std::vector<std::string>(listed.begin(), listed.end()));
}

TEST_CASE("what processes can do is let through") {
  CHECK(refusal(with("")) == "");
  CHECK(refusal(with(R"(,"network":{"latency":"uniform 1..5 ms","loss":"1/10","duplicate":"1/10",
    "bandwidth":"1 Gbps","wire":false},"disk":{"latency":"uniform 1..2 ms"},
    "config":{"pre_vote":false,"check_quorum":false,"sticky":true},
    "workload":{"clients":1,"rate":"1 /s"},
    "faults":[{"at":"1 s","crash":"leader","for":"1 s"},
              {"at":"2 s","slow_link":{"from":"n1","to":"n2","by":"1 ms"}},
              {"at":"3 s","campaign":"n1"}],
    "expect":{"violates":"recovery","recovers_within":"1 s"})")) == "");
}

TEST_CASE("the store's workloads are let through, but for tokens and a feed that no node has") {
  const auto of_store = [](const std::string& members) { return refusal(with(members, "store")); };
  CHECK(of_store(R"(,"config":{"watch_bytes":"8 KiB","raft":{"snapshot_bytes":"1 KiB"}},
    "workload":{"clients":1,"mix":{"lock":1}},"expect":{"violates":"change missed"})") == "");
  CHECK(of_store(R"(,"workload":{"clients":1,"mix":{"revoke":1}})").find(": workload: ") == 10);
  CHECK(of_store(R"(,"config":{"watch_bytes":"300 B"})").find(": config.watch_bytes: ") == 10);
}

TEST_CASE("what they cannot do is refused with its path") {
  const auto refused = [](const std::string& members, const std::string& path) {
    const std::string text = refusal(with(members));
    CAPTURE(text);
    CHECK(text.find("s.json:1:1: " + path + ": real processes cannot do this: ") == 0);
    CHECK(text.find('\n') == std::string::npos);
  };
  refused(R"(,"nodes":100)", "nodes");
  refused(R"(,"disk":{"lies":true})", "disk.lies");
  refused(R"(,"network":{"latency":"exponential 5 ms"})", "network.latency");
  refused(R"(,"network":{"bandwidth":"1 Mbps"})", "network.bandwidth");
  refused(R"(,"network":{"reorder":"1/2"})", "network.reorder");
  refused(R"(,"network":{"duplicate":"1/2","duplicate_by":"1 s"})", "network.duplicate_by");
  for (const char* fault : {R"("wipe":"n1")", R"("crash":{"who":"n1","again":1},"for":"1 s")",
                            R"("swizzle":"n1","for":"1 s")", R"("clog":{"from":"n1","to":"n2"})",
                            R"("lose":"1/2")", R"("throttle":{"who":"n1","bandwidth":"1 Mbps"})"}) {
    const std::string text = fault;
    refused(R"(,"faults":[{"at":"1 s",)" + text + "}]",
            "faults[0]." + text.substr(1, text.find('"', 1) - 1));
  }
  refused(R"(,"expect":{"violates":"log matching"})", "expect.violates");
  refused(R"(,"expect":{"recovers_within":"1 s","steady":true})", "expect.steady");
  CHECK(refusal(with(R"(,"faults":[{"at":"1 s","snapshot":"n1"}])"))
            .ends_with("generic nodes support this"));
}

TEST_CASE("of the advanced Bully, what nodes measure is let through, and liars are refused") {
  const auto told = [](const std::string& members) {
    return refusal(with(members, "advanced_bully"));
  };
  const auto refused = [&](const std::string& members, const std::string& path) {
    CHECK(told(members).find("s.json:1:1: " + path + ": real processes cannot do this: ") == 0);
  };
  CHECK(told("") == "");
  CHECK(told(R"(,"nodes":4,"config":{"profile":"lan","quorum":"none","min_office":"0 s"},
    "faults":[{"at":"1 s","vitals":{"who":"n4","cpu":"95 %"}},{"at":"2 s","act":"all"},
              {"at":"3 s","hand_over":"coordinator"}],
    "expect":{"violates":"one leader an epoch","sometimes":["two_coordinators"]})") == "");
  refused(R"(,"config":{"drift":"1/10"})", "config.drift");
  refused(R"(,"config":{"cool_down":"2 h"})", "config.cool_down");
  refused(R"(,"config":{"election_timeout":"2 h"})", "config.election_timeout");
  refused(R"(,"faults":[{"at":"1 s","traitor":{"who":"n1","does":[{"silent":{}}]}}])",
          "faults[0].traitor");
  refused(R"(,"faults":[{"at":"1 s","twins":{"who":"n1","second":["n2"]}}])", "faults[0].twins");
  refused(R"(,"faults":[{"at":"1 s","clock":{"who":"n1","jump":"1 s"}}])", "faults[0].clock");
  refused(R"(,"expect":{"violates":"acts without lease"})", "expect.violates");
}

TEST_CASE("of the Lamport log, states are judged, and limits that a node lacks are refused") {
  const std::string states = R"(,"expect":{"states":[{"at":"end","all":{"commit":"same"}}]})";
  CHECK(refusal(with(states, "lamport")) == "");
  CHECK(refusal(with(states)).find("s.json:1:1: expect: ") == 0);
  CHECK(refusal(with(R"(,"config":{"block":2})", "lamport")).find("s.json:1:1: config.block: ") ==
        0);
}

TEST_CASE("the node is told what is not its default, in its own words") {
  const auto scenario = with(
      R"(,"config":{"election_timeout":"1..2 s","heartbeat":"100 ms","pre_vote":false,
        "sticky":false,"reads":"local","max_entries_per_message":1})");
  const Settings told = protocol_of(scenario)->settings();
  CHECK(told == Settings{{"raft.election_timeout", "1 s..2 s"},
                         {"raft.heartbeat", "100 ms"},
                         {"raft.pre_vote", "false"},
                         {"raft.sticky", "false"},
                         {"raft.reads", "local"},
                         {"raft.max_entries_per_message", "1"}});
}

TEST_CASE("what differs is said") {
  CHECK(differences(with(R"(,"network":{"latency":"2 ms"})")).empty());
  const auto list = differences(with(
      R"(,"network":{"latency":"uniform 1..5 ms","bandwidth":"1 Gbps"},
        "disk":{"latency":"1 ms"})"));
  REQUIRE(list.size() == 3);
  CHECK(list[0].find("network.latency: 3 ms between nodes") == 0);
  CHECK(list[1].find("network.bandwidth: ") == 0);
  CHECK(list[2].find("disk.latency: ") == 0);
}

TEST_CASE("a key that lockstepd ignores is reported, unless it has its default") {
  CHECK(differences(with(R"(,"config":{"lease_margin_percent":10})")).empty());
  const auto list = differences(with(R"(,"config":{"lease_margin_percent":20})"));
  REQUIRE(list.size() == 1);
  CHECK(list[0].find("config.lease_margin_percent: ignored") == 0);
}

}  // namespace
}  // namespace lockstep::processes
