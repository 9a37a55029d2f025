#include "sim/search/fuzz/uneven_links.hpp"

#include <doctest/doctest.h>

#include "sim/scenario/parse.hpp"
#include "sim/world/fabric/fabric.hpp"
#include "sim/world/registry.hpp"

namespace lockstep::sim {
namespace {

Outcome run_uneven(const Json& drawn) {
  const Scenario scenario = parse_scenario("uneven", drawn.dump());
  return runner_of(scenario.protocol)(scenario, *make_loop_fabric(scenario), {});
}

TEST_CASE("every protocol keeps its leader on uneven links, and a deposed leader is noticed") {
  for (const std::string name : {"raft", "store", "groups", "one_leader", "bully", "advanced_bully",
                                 "lamport", "pbft", "hotstuff"}) {
    CAPTURE(name);
    const Protocol& protocol = protocol_named(name);
    REQUIRE(tests_uneven_links(protocol, 24));
    for (const std::uint64_t seed : {24U, 56U, 88U})
      CHECK(run_uneven(draw_uneven_links(protocol, seed)).verdict == RunVerdict::pass);

    Json paused = draw_uneven_links(protocol, 24);
    const Duration at = protocol.attacks->timely_links->elected_within + milliseconds(1);
    paused["faults"].push_back({{"at", to_text(at)}, {"pause", "leader"}});
    const Outcome outcome = run_uneven(paused);
    REQUIRE_FALSE(outcome.violations.empty());
    CHECK(is_of_claim(outcome.violations.front().rule));
  }
}

}  // namespace
}  // namespace lockstep::sim
