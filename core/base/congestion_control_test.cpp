#include "core/base/congestion_control.hpp"

#include <doctest/doctest.h>

#include <algorithm>
#include <cstdint>
#include <set>

namespace lockstep {
namespace {

// Has one operation at a time, and a timeout of 3 s. Each function returns the pause that follows.
struct PausingClient {
  explicit PausingClient(Duration max_pause, std::uint64_t seed = 1)
      : control(seconds(3), 1, max_pause, seed) {}

  Duration succeed_after(Duration latency) {
    const Instant start = run_for(latency);
    control.replied(now, start, start);
    return pause();
  }
  Duration time_out() {
    run_for(seconds(3));
    control.timed_out(now);
    return pause();
  }

  CongestionControl control;
  Instant now;

 private:
  Instant run_for(Duration length) {
    start_ = control.paused_until(now).value_or(now);
    REQUIRE(control.may_start(start_));
    control.started(start_);
    now = start_ + length;
    return start_;
  }
  Duration pause() {
    control.ended(now, start_);
    CHECK(control.may_start(now) == !control.paused_until(now));
    return control.paused_until(now).value_or(now) - now;
  }

  Instant start_;
};

TEST_CASE("slow replies make a client pause, and quick replies end the pauses") {
  PausingClient client(seconds(100));
  CHECK(client.succeed_after(milliseconds(10)) == Duration());
  CHECK(client.succeed_after(seconds(1)) == Duration());
  for (int i = 0; i < 5; ++i) CHECK(client.succeed_after(seconds(2)) > Duration());
  for (int i = 0; i < 5; ++i) client.succeed_after(milliseconds(10));
  CHECK(client.succeed_after(milliseconds(10)) == Duration());
}

TEST_CASE("a latency that is long but constant causes no lasting pause") {
  PausingClient client(seconds(100));
  for (int i = 0; i < 5; ++i) client.succeed_after(milliseconds(2500));
  CHECK(client.succeed_after(milliseconds(2500)) == Duration());
}

TEST_CASE("silence lengthens the pauses up to their limit, and one quick reply ends them") {
  PausingClient client(seconds(60));
  Duration longest = client.time_out();
  CHECK(longest <= seconds(9));
  for (int i = 0; i < 30; ++i) longest = std::max(longest, client.time_out());
  CHECK(longest > seconds(30));
  CHECK(longest <= seconds(60));
  CHECK(client.control.backoff(client.now) == seconds(60));
  CHECK(client.succeed_after(milliseconds(10)) == Duration());
  CHECK(client.control.backoff(client.now) == Duration());
}

TEST_CASE("clients that time out together resume at different times") {
  std::set<Duration> pauses;
  for (std::uint64_t seed = 0; seed < 20; ++seed)
    pauses.insert(PausingClient(seconds(60), seed).time_out());
  CHECK(pauses.size() == 20);
}

TEST_CASE("a limit of zero turns the pauses off") {
  PausingClient client(seconds(0));
  CHECK(client.succeed_after(seconds(2)) == Duration());
  CHECK(client.time_out() == Duration());
}

}  // namespace
}  // namespace lockstep
