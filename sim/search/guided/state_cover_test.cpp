#include "sim/search/guided/state_cover.hpp"

#include <doctest/doctest.h>

#include <set>

namespace lockstep::sim::guided {
namespace {

std::set<std::string> covering_scenarios(const StateCover& cover) {
  std::set<std::string> scenarios;
  for (const CoveringRun& run : cover.runs()) scenarios.insert(run.scenario);
  return scenarios;
}

TEST_CASE("a state cover keeps only the runs that it needs") {
  StateCover cover;
  cover.offer({"a", {}, {1, 2}});
  cover.offer({"nothing new", {}, {2}});
  cover.offer({"b", {}, {3}});
  cover.offer({"c", {}, {1, 2, 4}});
  CHECK(covering_scenarios(cover) == std::set<std::string>{"a", "b", "c"});
  cover.add({"copy of b", {}, {3}});
  cover.reduce();
  CHECK(covering_scenarios(cover) == std::set<std::string>{"c", "copy of b"});
  CHECK(cover.states() == 4);
}

TEST_CASE("a full state cover prefers the runs with the most states of their own") {
  StateCover cover;
  cover.offer({"rich", {}, {1, 2}});
  for (std::uint64_t state = 3; state < 2000; ++state) {
    cover.offer({"poor", {}, {state}});
    REQUIRE(cover.runs().size() <= 2 * StateCover::max_runs);
  }
  cover.reduce();
  CHECK(cover.runs().size() == StateCover::max_runs);
  CHECK(covering_scenarios(cover).contains("rich"));
}

}  // namespace
}  // namespace lockstep::sim::guided
