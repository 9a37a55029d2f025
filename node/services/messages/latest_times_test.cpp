#include "node/services/messages/latest_times.hpp"

#include <doctest/doctest.h>

namespace lockstep::node {

TEST_CASE("the figures are those of the latest thousand posts, or of those since an instant") {
  LatestTimes times;
  CHECK(times.since(Instant()).p95_ms == 0);
  times.add(Instant(0), seconds(9));
  for (int i = 1; i <= 1000; ++i) times.add(Instant(i), milliseconds(i));
  CHECK(times.since(Instant()).mean_ms == 500.5);
  CHECK(times.since(Instant()).p95_ms == 950);
  CHECK(times.since(Instant(1000)).p50_ms == 1000);
}

}  // namespace lockstep::node
