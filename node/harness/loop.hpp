// Loop: the one thread of a run: what waits for sockets, timers and signals is called in it.
#pragma once

#include <functional>

#include "core/base/time.hpp"
#include "net/asio.hpp"

namespace lockstep::processes {

// SIGINT or SIGTERM came.
struct Interrupted {};

class Loop {
 public:
  Loop();

  [[nodiscard]] net::asio::io_context& io() { return io_; }
  // Works until `done` says so, or for so long. Throws Interrupted.
  void run_until(const std::function<bool()>& done, Duration within);

 private:
  net::asio::io_context io_;
  net::asio::signal_set signals_;
  bool interrupted_ = false;
};

}  // namespace lockstep::processes
