#include "sim/world/ties.hpp"

#include <doctest/doctest.h>

#include <set>

#include "sim/world/runs_for_tests.hpp"

namespace lockstep::sim {
namespace {

std::uint32_t first_to_lead(const std::string& keys, const Overrides& overrides) {
  NodeId first;
  RunOptions options;
  options.listener = [&](TraceLine&& line) {
    const auto* step = std::get_if<TracedStep>(&line);
    if (step != nullptr && step->role == "leader" && first == nobody) first = step->node;
  };
  CHECK(outcome_of_story(keys, overrides, options).verdict == RunVerdict::pass);
  return first.value();
}

TEST_CASE("of two requests that arrive together, ties say which gets the vote") {
  const std::string both = R"("faults": [{"at": "10 ms", "campaign": ["n1", "n2"]}])";
  CHECK(first_to_lead(both, {}) == 1);
  CHECK(first_to_lead(both, {{"ties", "reversed"}}) == 2);
  std::set<std::uint32_t> winners;
  for (int seed = 1; seed <= 8; ++seed)
    winners.insert(first_to_lead(both, {{"ties", "shuffled"}, {"seed", std::to_string(seed)}}));
  CHECK(winners == std::set<std::uint32_t>{1, 2});
}

TEST_CASE("one server has a timeout and a disk of its own") {
  const std::string eager = R"("config": {"pre_vote": false},
      "servers": {"n3": {"config": {"election_timeout": "60 ms"}}})";
  CHECK(first_to_lead(eager, {}) == 3);
  CHECK(outcome_of_story(eager).figure("first_leader_at_ms") == 62);
  const Overrides slow{{"servers.n1.disk.latency", "9 ms"}, {"servers.n2.disk.latency", "7 ms"}};
  CHECK(outcome_of_story(eager, slow).figure("first_leader_at_ms") == 69);
  CHECK(says(flaw_of_story(eager, {{"config.heartbeat", "70 ms"}}), "must be below"));
  CHECK(says(flaw_of_story(eager, {{"servers.n1.config.members", "1"}}),
             "must all use the same value"));
  CHECK(says(flaw_of_story(eager, {{"nodes", "2"}}), "'n3' is not a node"));
}

}  // namespace
}  // namespace lockstep::sim
