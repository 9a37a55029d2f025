// Reads the standard input, or another descriptor, on a thread of its own. The input may be a file
// or a terminal, and its end is noticed even while the state machine is stuck.
#pragma once

#include <poll.h>
#include <sys/eventfd.h>
#include <unistd.h>

#include <functional>
#include <string>
#include <system_error>
#include <thread>

#include "net/driver/signals_blocked.hpp"
#include "sim/real/control.hpp"

namespace lockstep::serve {

class InputThread {
 public:
  // Called on the thread with each piece of input, and with an empty string at the end.
  using Consumer = std::function<void(std::string)>;

  explicit InputThread(const Consumer& consume, int input = STDIN_FILENO) : input_(input) {
    if (stop_ < 0) throw std::system_error(errno, std::generic_category(), "eventfd");
    // With SIGTTIN blocked, a background job sees the end of its input instead of being stopped.
    const net::SignalsBlocked blocked;
    thread_ = std::thread([this, consume] { read_all(consume); });
  }
  ~InputThread() {
    eventfd_write(stop_, 1);
    thread_.join();
    close(stop_);
  }

 private:
  void read_all(const Consumer& consume) const {
    for (;;) {
      pollfd sources[] = {{stop_, POLLIN, 0}, {input_, POLLIN, 0}};
      if (poll(sources, 2, -1) < 0) continue;
      if (sources[0].revents != 0) return;
      std::string bytes;
      if (!real::read_some(input_, bytes)) return consume({});
      if (!bytes.empty()) consume(std::move(bytes));
    }
  }

  const int input_;
  const int stop_ = eventfd(0, EFD_CLOEXEC);
  std::thread thread_;
};

}  // namespace lockstep::serve
