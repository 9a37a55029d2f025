#include "node/telemetry/timeline.hpp"

#include <doctest/doctest.h>

namespace lockstep::node {

TEST_CASE("a timeline tells when a value came, as finely as it was asked to") {
  Timeline line;
  for (std::uint64_t value = 10; value < 20; ++value)
    line.note(value, Instant(static_cast<std::int64_t>(value) * 100), Duration(200));
  CHECK_FALSE(line.when(9));
  CHECK(line.when(11) == Instant(1000));
  CHECK(line.when(12) == Instant(1200));
  line.forget_below(13);
  CHECK_FALSE(line.when(11));
  CHECK(line.when(13) == Instant(1200));
  line.thin_out(4);
  CHECK(line.when(14) == Instant(1400));
  line.thin_out(3);
  CHECK(line.when(14) == Instant(1200));
  CHECK(line.when(16) == Instant(1600));
}

}  // namespace lockstep::node
