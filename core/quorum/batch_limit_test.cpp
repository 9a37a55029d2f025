#include "core/quorum/batch_limit.hpp"

#include <doctest/doctest.h>

namespace lockstep::quorum {
namespace {

TEST_CASE("the batch limit settles well within the timeout, whatever the latency") {
  for (const std::int64_t latency : {1, 40, 90}) {
    BatchLimit limit(milliseconds(100));
    limit.observe(0, milliseconds(latency));
    const auto takes = [&] {  // 10 000 bytes a millisecond
      return milliseconds(latency) + Duration(static_cast<std::int64_t>(limit.bytes()) * 100);
    };
    for (int batch = 0; batch < 20; ++batch) limit.observe(limit.bytes(), takes());
    CHECK(takes() >= milliseconds(latency) + milliseconds(100 - latency) / 4);
    CHECK(takes() < milliseconds(latency) + milliseconds(100 - latency) / 2);
  }
}

TEST_CASE("a late batch halves the limit, unless the batch was small") {
  BatchLimit limit(milliseconds(100));
  limit.observe(100, seconds(1));
  CHECK(limit.bytes() == BatchLimit::initial);
  limit.observe(BatchLimit::initial, seconds(1));
  CHECK(limit.bytes() == BatchLimit::initial / 2);
}

}  // namespace
}  // namespace lockstep::quorum
