// What the transport keeps for one socket.
#pragma once

#include <deque>
#include <optional>

#include "sim/hosted/programs/network/stream.hpp"
#include "sim/hosted/programs/network/transport.hpp"

namespace lockstep::sim::programs {

struct Transport::Socket {
  SocketId id = 0;
  Protocol protocol = Protocol::tcp;
  SocketOptions options = {};
  bool is_owned = true;  // false before accept() and after close()
  SocketAddress local = {}, peer = {};
  SocketAddress bound = {};  // as given to bind()
  int error = 0;
  bool read_shut = false, write_shut = false;
  std::uint64_t arrivals = 0;  // of connections or datagrams

  bool is_listening = false;
  std::size_t backlog = 0;
  std::deque<SocketId> to_accept = {};

  std::optional<TcpStream> stream = {};
  TcpStream::Phase phase = TcpStream::Phase::ended;  // of the stream, when it was last flushed
  SocketId listener = 0;                             // until accept()
  bool is_opener = false;
  std::optional<Instant> timer = {};

  std::deque<Datagram> datagrams = {};
  std::size_t datagram_bytes = 0;
};

// Whether a socket that is bound to `bound` receives what is sent to `ip`.
[[nodiscard]] constexpr bool covers(Ip bound, Ip ip) {
  const bool is_ip4 = ip == any_ip || ip > any_ip_of_both;
  return bound == ip || bound == any_ip_of_both || (bound == any_ip && is_ip4) ||
         (bound == any_ip6 && ip == loopback_ip6);
}

// Each datagram takes this much of the receive buffer besides its bytes.
inline constexpr std::size_t datagram_overhead = 768;

}  // namespace lockstep::sim::programs
