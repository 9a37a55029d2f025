#include "core/lamport/window.hpp"

#include <doctest/doctest.h>

namespace lockstep::lamport {
namespace {

struct WindowRig {
  Config config;
  Window window;
  Instant now;
  std::uint64_t number = 0;

  std::uint64_t fill() {
    std::uint64_t bytes = 0;
    while (const std::uint64_t room = window.room(config)) {
      window.sent(now, {1, ++number}, room);
      bytes += room;
    }
    return bytes;
  }
  // Returns the size of the window.
  std::uint64_t round_trip(Duration trip) {
    const std::uint64_t bytes = fill();
    now = now + trip;
    window.acknowledge(now, config, {1, 0}, {1, number});
    return bytes;
  }
  Duration wait_until_overdue() {
    const Instant began = now;
    while (!window.is_overdue(now, config)) now = now + milliseconds(1);
    return now - began;
  }
};

TEST_CASE("a window doubles up to its limit, and halves while a queue delays it") {
  WindowRig rig;
  for (std::uint64_t size = Window::first_bytes; size <= rig.config.max_bytes_in_flight; size *= 2)
    CHECK(rig.round_trip(milliseconds(2)) == size);
  CHECK(rig.round_trip(milliseconds(200)) == rig.config.max_bytes_in_flight);
  CHECK(rig.round_trip(milliseconds(200)) == rig.config.max_bytes_in_flight / 2);
}

TEST_CASE("a window grows again on a path that has become slower") {
  WindowRig rig;
  rig.round_trip(milliseconds(2));
  for (int i = 0; i < 12; ++i) rig.round_trip(milliseconds(300));
  CHECK(rig.round_trip(milliseconds(300)) == rig.config.max_bytes_in_flight);
}

TEST_CASE("a timeout empties the window, and doubles up to a limit") {
  WindowRig rig;
  for (int i = 0; i < 4; ++i) rig.round_trip(milliseconds(2));
  rig.fill();
  CHECK(rig.window.time_out().size() == 4);
  CHECK(rig.fill() == Window::first_bytes);
  const Duration second = rig.wait_until_overdue();
  rig.window.time_out();
  rig.fill();
  CHECK(rig.wait_until_overdue() == second * 2);
  for (int i = 0; i < 20; ++i) rig.window.time_out();
  rig.fill();
  CHECK(rig.wait_until_overdue() <= Window::longest_timeout(rig.config, Window::first_bytes / 2));
}

TEST_CASE("later batches of another stream do not hide a lost one") {
  WindowRig rig;
  rig.window.sent(rig.now, {2, 1}, 100);
  for (int i = 0; i < 10; ++i) rig.round_trip(milliseconds(10));
  CHECK(rig.window.is_overdue(rig.now, rig.config));
  rig.window.cancel({2, 1});
  CHECK(rig.window.is_empty());
}

}  // namespace
}  // namespace lockstep::lamport
