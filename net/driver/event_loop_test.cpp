#include "net/driver/event_loop.hpp"

#include <doctest/doctest.h>

#include <chrono>
#include <stdexcept>
#include <thread>
#include <vector>

#include "net/driver/alarm.hpp"

namespace lockstep::net {
namespace {

using namespace std::chrono_literals;

TEST_CASE("handlers run in bursts, and what end_of_burst leaves is gone back to without sleeping") {
  asio::io_context io;
  int handled = 0, bursts = 0;
  EventLoop* self = nullptr;
  EventLoop loop(io, milliseconds(5), [&] {
    ++bursts;
    if (handled == 3 && bursts >= 5) self->stop();
    return handled == 3;
  });
  self = &loop;
  for (int i = 0; i < 3; ++i) asio::post(io, [&] { ++handled; });
  loop.run();
  CHECK(handled == 3);
  CHECK(bursts >= 5);
}

// How many handlers each burst has, when `first` bursts had one and then `crowd` come at once.
std::vector<int> bursts_of_a_crowd(std::size_t first, int crowd, bool goes_away) {
  asio::io_context io;
  std::vector<int> sizes;
  int handled = 0, waiting = 1;
  const auto handler = [&] { ++handled, --waiting; };
  EventLoop* self = nullptr;
  const auto end_of_burst = [&] {
    sizes.push_back(std::exchange(handled, 0));
    if (sizes.size() <= first) waiting = sizes.size() < first ? 1 : crowd;
    for (int i = 0; sizes.size() <= first && i < waiting; ++i) asio::post(io, handler);
    if (goes_away && sizes.size() == first) self->away([] {});
    if (waiting == 0) self->stop();
    return false;
  };
  EventLoop loop(io, seconds(60), end_of_burst);
  self = &loop;
  asio::post(io, handler);
  loop.run();
  return {sizes.begin() + static_cast<std::ptrdiff_t>(first), sizes.end()};
}

TEST_CASE(
    "after bursts of one handler a crowd is noticed within eight, and at once if it came "
    "meanwhile") {
  CHECK(bursts_of_a_crowd(7, 20, false) == std::vector{20});
  CHECK(bursts_of_a_crowd(8, 20, false) == std::vector{1, 1, 1, 1, 1, 1, 1, 13});
  CHECK(bursts_of_a_crowd(21, 20, false) == std::vector{1, 1, 18});
  CHECK(bursts_of_a_crowd(8, 20, true) == std::vector{20});
}

TEST_CASE("handlers that never end do not keep the end of a burst away") {
  asio::io_context io;
  int bursts = 0;
  EventLoop* self = nullptr;
  EventLoop loop(io, milliseconds(2), [&] {
    if (++bursts == 3) self->stop();
    return false;
  });
  self = &loop;
  std::function<void()> again = [&] {
    if (bursts < 3) asio::post(io, again);
  };
  asio::post(io, again);
  loop.run();
  CHECK(bursts >= 3);
}

TEST_CASE("a burst ends after the first slow handler that outlasts its patience") {
  asio::io_context io;
  int handled = 0;
  EventLoop* self = nullptr;
  EventLoop loop(io, milliseconds(1), [&] {
    self->stop();
    return false;
  });
  self = &loop;
  for (int i = 0; i < 100; ++i) {
    asio::post(io, [&] {
      ++handled;
      std::this_thread::sleep_for(2ms);
    });
  }
  loop.run();
  CHECK(handled == 2);  // the first one wakes the loop, which then starts to count
}

TEST_CASE("while one is away for long the other one works, and never both") {
  asio::io_context io;
  std::atomic<bool> released{false};
  std::atomic<int> at_work{0};
  int ticks_while_away = 0;
  bool is_away = false, went = false;
  EventLoop* self = nullptr;
  asio::steady_timer timer(io);
  std::function<void()> tick = [&] {
    CHECK(++at_work == 1);
    if (is_away && ++ticks_while_away == 20) released = true;
    if (went && !is_away) self->stop();
    --at_work;
    timer.expires_after(1ms);
    timer.async_wait([&](const ErrorCode& error) {
      if (!error) tick();
    });
  };
  EventLoop loop(io, milliseconds(2), [&] {
    if (went || is_away) return false;
    is_away = true;
    self->away([&] {
      while (!released) std::this_thread::sleep_for(100us);
    });
    CHECK(at_work == 0);
    is_away = false;
    went = true;
    return false;
  });
  self = &loop;
  asio::post(io, tick);
  loop.run();
  CHECK(ticks_while_away >= 20);
}

TEST_CASE("the stand-in does not go away, even at the end of a burst that outlasts the absence") {
  for (int round = 0; round < 50; ++round) {
    asio::io_context io;
    std::atomic<bool> stands_in{false};
    bool went = false, waits = false, written = false;
    EventLoop* self = nullptr;
    const std::thread::id owner = std::this_thread::get_id();
    std::function<void()> handler = [&] {
      stands_in = true;  // the absence ends while this burst goes on
      std::this_thread::sleep_for(1ms);
      waits = true;
    };
    EventLoop loop(io, microseconds(100), [&] {
      if (self->is_away() || (went && !waits)) return false;
      CHECK(std::this_thread::get_id() == owner);
      if (went) {
        written = true;
        self->stop();
        return false;
      }
      went = true;
      asio::post(io, handler);
      self->away([&] {
        while (!stands_in) std::this_thread::yield();
      });
      return false;
    });
    self = &loop;
    asio::post(io, [] {});
    loop.run();
    CHECK(written);
  }
}

TEST_CASE("what handlers and absences throw comes out of run") {
  asio::io_context io;
  EventLoop thrower(io, milliseconds(5), [] { return false; });
  asio::post(io, [] { throw std::runtime_error("handler"); });
  CHECK_THROWS_WITH(thrower.run(), "handler");

  asio::io_context second;
  EventLoop* self = nullptr;
  EventLoop failing(second, milliseconds(5), [&]() -> bool {
    self->away([] { throw std::runtime_error("disk"); });
    return false;
  });
  self = &failing;
  asio::post(second, [] {});
  CHECK_THROWS_WITH(failing.run(), "disk");
}

TEST_CASE("many short absences, handlers posted from elsewhere: nothing is lost") {
  asio::io_context io;
  int handled = 0, absences = 0;
  bool is_away = false;
  EventLoop* self = nullptr;
  EventLoop loop(io, microseconds(200), [&] {
    if (is_away) return false;  // the stand-in's burst
    if (absences < 300) {
      is_away = true;
      const auto time = std::chrono::microseconds(++absences);
      self->away([&] { std::this_thread::sleep_for(time); });
      is_away = false;
    }
    if (handled == 2000 && absences == 300) self->stop();
    return absences < 300;
  });
  self = &loop;
  std::thread poster([&] {
    for (int i = 0; i < 2000; ++i) asio::post(io, [&] { ++handled; });
  });
  loop.run();
  poster.join();
  CHECK(handled == 2000);
}

}  // namespace
}  // namespace lockstep::net
