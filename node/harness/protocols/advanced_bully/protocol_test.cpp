#include "node/harness/protocols/advanced_bully/protocol.hpp"

#include <doctest/doctest.h>

#include <algorithm>
#include <filesystem>
#include <nlohmann/json.hpp>

#include "node/crypto/folder_for_tests.hpp"
#include "node/crypto/key_files.hpp"
#include "sim/scenario/parse.hpp"

namespace lockstep::processes {
namespace {

sim::Scenario rooms(const std::string& members = "") {
  return sim::parse_scenario(
      "s.json", R"({"format":1,"title":"t","protocol":"advanced_bully","nodes":4)" + members + "}");
}
std::string setting(const Settings& settings, const std::string& key) {
  const auto found = std::find_if(settings.begin(), settings.end(),
                                  [&](const auto& one) { return one.first == key; });
  return found == settings.end() ? "none" : found->second;
}

TEST_CASE("a node is told the whole of an election, in its own words") {
  const auto scenario = rooms(
      R"(,"config":{"profile":"lan","quorum":"degraded","weights":[10,5,20,1],"id_weight":0,
        "min_office":"0 s","renew_every":"2 s","hysteresis":7,"predicts":false})");
  const Settings told = AdvancedBullyProtocol(scenario).settings();
  CHECK(setting(told, "election.quorum") == "degraded");
  CHECK(setting(told, "election.f") == "1");
  CHECK(setting(told, "election.weights") == "1.0, 0.5, 2.0, 0.1");
  CHECK(setting(told, "election.id_weight") == "0");
  CHECK(setting(told, "election.min_office") == "1 ns");
  CHECK(setting(told, "election.heartbeat") == "500 ms");
  CHECK(setting(told, "election.lease_renewal") == "2 s");
  CHECK(setting(told, "election.hysteresis") == "7");
  CHECK(setting(told, "election.predicts") == "false");
  CHECK(setting(AdvancedBullyProtocol(rooms()).settings(), "election.weights") == "none");
}

TEST_CASE("every node gets a secret of its own and everybody's public keys") {
  const node::Folder folder;
  const auto scenario = rooms();
  const AdvancedBullyProtocol protocol(scenario);
  std::vector<Settings> told;
  for (std::uint32_t n = 0; n < 4; ++n) {
    const std::string data = folder.path() + "/n" + std::to_string(n + 1) + "/data";
    told.push_back(protocol.prepare({n, "c", folder.path(), data}));
  }
  for (std::uint32_t n = 0; n < 4; ++n) {
    node::Errors errors;
    const auto ring = node::read_keyring(setting(told[n], "election.keys"),
                                         setting(told[n], "election.secret"), errors);
    REQUIRE_MESSAGE(ring.has_value(), errors.text());
    CHECK(ring->self == NodeId(n + 1));
    CHECK(ring->keys.size() == 4);
  }
}

// What a node says: whom it follows, in which epoch.
nlohmann::json follows(std::uint64_t leader, std::uint64_t epoch, bool acts = false) {
  return {{"role", acts ? "coordinator" : "follower"},
          {"leader", leader},
          {"epoch", epoch},
          {"newest", epoch},
          {"may_act", acts}};
}

TEST_CASE("what a node says of its election") {
  const auto scenario = rooms();
  AdvancedBullyProtocol protocol(scenario);
  const Instant at = Instant() + seconds(1);
  const auto status = protocol.read_status(
      0, nlohmann::json::parse(R"({"role":"coordinator","leader":4,"epoch":3,"newest":5})"), at);
  CHECK(status.role == "coordinator");
  CHECK(status.term == 5);
  CHECK(status.at == at);
  CHECK_FALSE(protocol.conclude({}, {}).witnesses.contains("offender_struck"));
  protocol.read_status(0, nlohmann::json::parse(R"({"leader":null,"struck":[{}]})"), at);
  CHECK(protocol.conclude({}, {}).witnesses.contains("offender_struck"));

  const auto event = [&](const std::string& fields) {
    return protocol.read_event(
        nlohmann::json::parse(R"({"sequence":9,"kind":"k","text":"t","fields":)" + fields + "}"));
  };
  CHECK(event(R"({"epoch":3,"before":4,"after":1})").about == 1);
  CHECK(event(R"({"epoch":3,"before":4,"after":1})").term == 3);
  CHECK(event(R"({"epoch":3,"winner":2,"score":9})").about == 2);
  CHECK(event(R"({"token":{"epoch":6,"number":1},"holder":2})").term == 6);
  CHECK(event(R"({"token":{"epoch":6,"number":1},"holder":2})").about == 2);
  CHECK(event(R"({"node":3,"in_a_row":1})").about == 3);
  CHECK(event("{}").number == 9);
}

TEST_CASE("agreement: who can elect follows one in one epoch, and who cannot does not act") {
  const auto scenario = rooms();
  const auto agreed = [&](const std::vector<sim::EndpointSet>& groups,
                          const std::vector<nlohmann::json>& said) {
    AdvancedBullyProtocol protocol(scenario);
    for (std::uint32_t n = 0; n < said.size(); ++n) protocol.read_status(n, said[n], Instant());
    return protocol.agreed(groups);
  };
  const std::vector<sim::EndpointSet> whole{{0, 1, 2, 3}}, split{{0, 1, 2}, {3}};
  const std::vector<nlohmann::json> all(4, follows(3, 5));
  CHECK(agreed(whole, all));
  CHECK(agreed(split, all));
  auto other = all;
  other[1] = follows(4, 5);
  CHECK_FALSE(agreed(whole, other));
  other[1] = follows(0, 5);
  CHECK_FALSE(agreed(whole, other));
  other[1] = follows(3, 4);
  CHECK_FALSE(agreed(whole, other));
  other = all;
  other[3] = follows(4, 4, true);
  CHECK_FALSE(agreed(split, other));  // its lease has not ended
  other[3] = follows(4, 4);
  CHECK(agreed(split, other));
  CHECK_FALSE(agreed({{0, 1, 2}}, {follows(4, 5), follows(4, 5), follows(4, 5)}));
}

TEST_CASE("an epoch that a node told of is not left behind by its next life") {
  const auto scenario = rooms();
  AdvancedBullyProtocol protocol(scenario);
  const auto says = [&](int ms) {
    protocol.read_status(0, follows(4, 6), Instant() + milliseconds(ms));
  };
  protocol.saw(NodeEvent{Instant(), 0, 7, "leader_changed", "", 1, 4});
  says(1);  // it was asked before that
  protocol.started(0);
  says(2);
  says(3);
  const auto found = protocol.conclude({}, {});
  REQUIRE(found.violations.size() == 1);
  CHECK(found.violations[0].rule == "epoch goes back");
}

TEST_CASE("a sole coordinator leads since it was seen to, until it ends") {
  const auto scenario = rooms();
  AdvancedBullyProtocol protocol(scenario);
  const auto leads = [&](std::uint32_t node, int ms) {
    protocol.read_status(node, follows(node + 1, node + 1, true), Instant() + milliseconds(ms));
  };
  CHECK_FALSE(protocol.leader_since({}).has_value());
  leads(3, 10);
  leads(3, 60);
  CHECK(protocol.leader_since({}) == Instant() + milliseconds(10));
  leads(1, 70);
  CHECK_FALSE(protocol.leader_since({}).has_value());
  protocol.stopped(3);
  CHECK(protocol.leader_since({}) == Instant() + milliseconds(70));
  CHECK(protocol.conclude({}, {}).witnesses.contains("two_coordinators") == false);
  leads(3, 75);
  CHECK(protocol.conclude({}, {}).witnesses.contains("two_coordinators"));
}

}  // namespace
}  // namespace lockstep::processes
