#include "net/driver/idle_guard.hpp"

#include <doctest/doctest.h>
#include <sched.h>

#include <functional>
#include <thread>

#include "net/driver/alarm.hpp"

namespace lockstep::net {
namespace {

void until(const std::function<bool()>& so) {
  while (!so()) std::this_thread::yield();
}

TEST_CASE(
    "an idle guard lasts its stretch from the latest touch, and comes back with the next one") {
  IdleGuard idle_guard(milliseconds(2));
  REQUIRE_FALSE(idle_guard.refused());
  CHECK_FALSE(idle_guard.awake());
  // This thread may be preempted for the whole stretch, so it touches until it sees the effect.
  Instant touched;
  const auto wakes = [&] {
    touched = now();
    idle_guard.touch();
    return idle_guard.awake();
  };
  for (int i = 0; i < 3; ++i) {
    until(wakes);
    until([&] { return !idle_guard.awake(); });
    CHECK(now() - touched >= milliseconds(2));
  }
  const Instant begun = now();
  until([&] { return wakes() && touched - begun >= milliseconds(5); });
  CHECK((idle_guard.awake() || now() - touched >= milliseconds(2)));
}

TEST_CASE("an idle guard of no length never begins") {
  IdleGuard idle_guard{Duration()};
  idle_guard.touch();
  CHECK_FALSE(idle_guard.awake());
}

TEST_CASE("the thread that touches keeps its scheduling class") {
  IdleGuard idle_guard(milliseconds(1));
  idle_guard.touch();
  CHECK(sched_getscheduler(0) == SCHED_OTHER);
}

TEST_CASE("an idle guard that is under way ends with its owner") {
  const Instant begun = now();
  {
    IdleGuard idle_guard(seconds(3600));
    idle_guard.touch();
  }
  CHECK(now() - begun < seconds(600));
}

}  // namespace
}  // namespace lockstep::net
