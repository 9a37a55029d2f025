#include "sim/hosted/storm.hpp"

#include <doctest/doctest.h>

namespace lockstep::hosted {
namespace {

// The number of the step that is reported, or 0.
int first_storm_step(std::uint32_t nodes, Duration gap, bool timers) {
  StormDetector detector(nodes);
  for (int step = 1; step <= 300'000; ++step) {
    if (!detector.stepped(Instant() + gap * step, NodeId(1), timers).empty()) return step;
  }
  return 0;
}

TEST_CASE("a storm is many steps in little simulated time") {
  CHECK(first_storm_step(3, Duration(0), false) == 100'001);
  CHECK(first_storm_step(3, Duration(100), true) == 50'001);
  CHECK(first_storm_step(3, Duration(1000), false) == 0);
  CHECK(first_storm_step(3, Duration(100'000), true) == 0);
  CHECK(first_storm_step(100, Duration(0), false) == 0);
}

TEST_CASE("the steps of operations that end are no storm, unless there are far too many") {
  const auto is_storm = [](int steps_per_operation) {
    StormDetector detector(3);
    for (int step = 1; step <= 300'000; ++step) {
      if (step % steps_per_operation == 0) detector.operation_ended();
      if (!detector.stepped(Instant(), NodeId(1), step % 4 == 0).empty()) return true;
    }
    return false;
  };
  CHECK_FALSE(is_storm(12));
  CHECK(is_storm(1000));
}

TEST_CASE("the scenario's own events do not count as a storm") {
  StormDetector detector(3);
  CHECK(detector.scheduled(500'000).empty());
  CHECK(detector.scheduled(600'000).empty());
  CHECK_FALSE(detector.scheduled(600'001).empty());
}

}  // namespace
}  // namespace lockstep::hosted
