#include "node/harness/clock.hpp"

#include <doctest/doctest.h>

namespace lockstep::processes {
namespace {

TEST_CASE("what a node calls an instant is read to the nanosecond; other texts are not") {
  net::asio::io_context io;
  const Clock clock(io);
  const auto first = clock.instant_of("2026-11-21T10:00:00.123Z");
  const auto second = clock.instant_of("2026-11-21T10:00:01.5Z");
  const auto third = clock.instant_of("2026-11-22T10:00:01Z");
  REQUIRE(first.has_value());
  REQUIRE(second.has_value());
  REQUIRE(third.has_value());
  CHECK(*second - *first == milliseconds(1377));
  CHECK(*third - *second == seconds(86400) - milliseconds(500));
  for (const char* text : {"", "2026-11-21", "2026-11-21T10:00:00.123", "2026-13-21T10:00:00Z",
                           "2026-11-21T10:00:00.Z", "2026-11-21T10:00:0x.1Z"})
    CHECK_FALSE(clock.instant_of(text).has_value());
}

}  // namespace
}  // namespace lockstep::processes
