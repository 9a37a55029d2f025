#include "core/quorum/request_schedule.hpp"

#include <doctest/doctest.h>

namespace lockstep::quorum {
namespace {

using Timestamps = std::vector<std::uint64_t>;

Instant at_ms(std::int64_t time) { return Instant() + milliseconds(time); }

TEST_CASE("open requests have different lanes, and a free lane counts on") {
  RequestSchedule schedule({milliseconds(100), 2});
  CHECK(schedule.open(at_ms(0), at_ms(50)) == 1);
  CHECK(schedule.open(at_ms(0), at_ms(900)) == timestamps_per_lane + 1);
  CHECK_FALSE(schedule.has_room(Instant()));
  CHECK(schedule.take_expired(at_ms(49)).empty());
  CHECK(schedule.take_expired(at_ms(50)) == Timestamps{1});
  CHECK(schedule.open(at_ms(50), at_ms(900)) == 2);
  schedule.answered(timestamps_per_lane + 1, at_ms(60));
  CHECK(schedule.open(at_ms(60), at_ms(900)) == timestamps_per_lane + 2);
}

TEST_CASE("the wait between attempts doubles up to a limit, unless backing off is turned off") {
  const auto attempts = [](bool backs_off, std::int64_t deadline) {
    RequestSchedule schedule({milliseconds(100), 1, backs_off});
    (void)schedule.open(at_ms(0), at_ms(deadline));
    std::vector<Instant> times;
    while (const auto now = schedule.next_wake_up()) {
      if (schedule.take_expired(*now).empty() && !schedule.take_retries(*now).empty())
        times.push_back(*now);
    }
    return times;
  };
  CHECK(attempts(true, 3000) ==
        std::vector{at_ms(100), at_ms(300), at_ms(700), at_ms(1500), at_ms(2300)});
  CHECK(attempts(false, 400) == std::vector{at_ms(100), at_ms(200), at_ms(300)});
}

TEST_CASE("a request is repeated when a later one overtakes it, but not while it is queued") {
  RequestSchedule schedule({milliseconds(100), 3});
  const std::uint64_t first = schedule.open(at_ms(0), at_ms(900));
  const std::uint64_t second = schedule.open(at_ms(0), at_ms(900));
  const std::uint64_t third = schedule.open(at_ms(0), at_ms(900));
  schedule.answered(second, at_ms(80));
  CHECK(schedule.take_retries(at_ms(100)) == Timestamps{first});
  CHECK(schedule.next_wake_up() == at_ms(240));  // twice the latency after the answer
  CHECK(schedule.take_retries(at_ms(240)) == Timestamps{third});
}

}  // namespace
}  // namespace lockstep::quorum
