// Makes a program's local socket look to poll and epoll as a simulated socket would.
//
// We hold the far end. A byte from there makes the socket readable, and filler that we have not
// read keeps it unwritable. The far end always holds one unread byte, so that closing that end can
// signal an error. A socket without a far end signals a hang-up, as an unconnected TCP socket does.
#pragma once

#include <sys/socket.h>
#include <sys/un.h>

#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <vector>

#include "sim/hosted/programs/network/transport.hpp"
#include "sim/hosted/supervisor/launch.hpp"

namespace lockstep::sim::programs {

// `near` is a copy of the program's descriptor. Failures of the host throw std::system_error.
class Readiness {
 public:
  Readiness();

  void add(SocketId id, int near);
  // Gives the socket its far end. Returns false if the socket has had one and lost it.
  bool attach(SocketId id, int near);
  // Returns whether the socket has become ready for something. It can cease to be ready only if
  // `near` is given, which is enough, because only the program's own calls cause that.
  bool show(SocketId id, const SocketStatus& status, int near = -1);
  // Forgets and returns the sockets to which no process refers any more, in the order of creation.
  [[nodiscard]] std::vector<SocketId> take_closed();

  // An abstract name that nothing else on this machine has.
  [[nodiscard]] std::string unique_name() const;

 private:
  struct Shown {
    supervisor::Descriptor far;
    bool was_attached = false, is_filled = false, is_read_shut = false, has_error = false;
    std::size_t tokens = 0;
    std::uint64_t arrivals = 0;
  };
  void detach(SocketId id, Shown& shown, bool with_error);

  supervisor::Descriptor door_;  // a listener, from which the far ends come
  sockaddr_un door_name_{};
  socklen_t door_name_size_ = sizeof door_name_;
  // Two epolls that report hang-ups. A far end hangs up when its socket is closed. A socket without
  // a far end hangs up until it is closed, when the kernel drops it from the epoll.
  supervisor::Descriptor far_ends_, near_ends_;
  std::map<SocketId, Shown> shown_;
  std::set<SocketId> detached_;
};

}  // namespace lockstep::sim::programs
