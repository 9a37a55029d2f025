#include "node/store/upkeep_schedule.hpp"

#include <doctest/doctest.h>

namespace lockstep::node {
namespace {

TEST_CASE("probes continue during the rest after a slow lease scan") {
  UpkeepSchedule schedule(milliseconds(500), milliseconds(50));
  int probes = 0, scans = 0;
  for (Instant now; now < Instant() + seconds(8); now = now + milliseconds(50)) {
    const auto slow_scan = [&](Instant begun) {
      ++scans;
      now = begun + milliseconds(200);
    };
    schedule.run([&] { return now; }, [&] { ++probes; }, slow_scan);
  }
  CHECK(scans == 2);
  CHECK(probes == 16);
}

}  // namespace
}  // namespace lockstep::node
