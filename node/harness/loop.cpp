#include "node/harness/loop.hpp"

#include <signal.h>

#include <algorithm>

namespace lockstep::processes {

Loop::Loop() : signals_(io_) {
  signals_.add(SIGINT);
  signals_.add(SIGTERM);
  signals_.async_wait([this](const net::ErrorCode& error, int) {
    if (!error) interrupted_ = true;
  });
}

void Loop::run_until(const std::function<bool()>& done, Duration within) {
  const auto end = std::chrono::steady_clock::now() + std::chrono::nanoseconds(within.ns());
  while (!done() && std::chrono::steady_clock::now() < end) {
    io_.run_one_until(
        std::min(end, std::chrono::steady_clock::now() + std::chrono::milliseconds(20)));
    io_.restart();
    if (interrupted_) throw Interrupted{};
  }
}

}  // namespace lockstep::processes
