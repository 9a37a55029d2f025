#include "sim/protocols/advanced_bully/format.hpp"

#include <doctest/doctest.h>

#include "sim/scenario/parse.hpp"

namespace lockstep::sim {
namespace {

// The reader is asked for a key of each node. If that were quadratic, this would take an hour.
TEST_CASE("an election with a million nodes is read") {
  const Scenario scenario = parse_scenario("test", R"({
    "format": 1, "title": "t", "protocol": "advanced_bully", "nodes": 1000000, "duration": "1 s",
    "setup": {"hospital": {"n999999": {}}}})");
  const auto hospitals = first_hospitals(scenario);
  CHECK(hospitals.size() == 1);
  CHECK(hospitals.contains(NodeId(999'999)));
}

}  // namespace
}  // namespace lockstep::sim
