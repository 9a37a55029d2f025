// The TCP and UDP of one host. It performs no I/O and never blocks: the owner supplies the time and
// the packets that arrive, and sends the packets that it takes.
//
// The functions mirror the socket calls of Linux. A negative result is -errno. A client needs:
//   id = open(Protocol::tcp); connect(id, {hosts.ip_of(node), port}); send(id, request);
//   receive(id, reply) until it returns -EAGAIN (wait), 0 (the peer has closed) or an error;
//   close(id).
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "core/base/strong.hpp"
#include "core/base/time.hpp"
#include "sim/hosted/programs/network/hosts.hpp"
#include "sim/hosted/programs/network/packet.hpp"

namespace lockstep::sim::programs {

using SocketId = std::uint64_t;  // never 0

struct OutgoingPacket {
  NodeId to;  // never the host itself
  Packet packet;
  bool is_repeated = false;  // its bytes were sent before
};

// Only the end that opens a connection to another host reports it. After `connecting` and perhaps
// `connected` comes one of the others, unless the power fails.
struct ConnectionEvent {
  enum class Kind : std::uint8_t { connecting, connected, closed, refused, reset, timed_out };
  Kind kind;
  SocketId id;
  NodeId peer;
  std::uint16_t port;  // of the peer
};

struct SocketOptions {
  bool reuse_address = false, reuse_port = false;
  bool keep_alive = false;
  bool resets_on_close = false;  // SO_LINGER with a time of 0
  Duration keep_idle = seconds(7200), keep_interval = seconds(75);
  int keep_count = 9;
  Duration user_timeout = {};  // 0: Linux's default of about 15 minutes
  std::size_t send_buffer = 2 << 20, receive_buffer = 512 << 10;
};

struct SocketStatus {
  enum class State : std::uint8_t { fresh, listening, connecting, connected, ended };
  State state = State::fresh;
  SocketAddress local = {}, peer = {};
  bool readable = false, writable = false;  // receive() or accept(), and send(), would not wait
  bool read_shut = false, write_shut = false;
  int error = 0;                       // not yet reported
  std::size_t unread = 0, unsent = 0;  // for UDP, `unread` is the size of the next datagram
  std::uint64_t arrivals = 0;          // grows whenever there is more to receive or accept
};

struct Datagram {
  SocketAddress from, to;
  Bytes bytes;
};

class Transport {
 public:
  enum class Protocol : std::uint8_t { tcp, udp };

  // `hosts` must outlive the transport. After a power failure, make a new one with another seed.
  Transport(Hosts& hosts, NodeId self, std::uint64_t seed);
  ~Transport();

  // For the owner. In each step: advance(), deliver() what has arrived, use the sockets,
  // take_packets(), and set a timer for deadline(). The time never goes back.
  void advance(Instant now);
  void deliver(NodeId from, const Packet& packet);
  [[nodiscard]] std::vector<OutgoingPacket> take_packets();
  [[nodiscard]] std::vector<ConnectionEvent> take_events() { return std::exchange(events_, {}); }
  // Never too late, but advance() may find nothing to do then.
  [[nodiscard]] std::optional<Instant> deadline() const;

  // Each of the following functions REQUIRES that the socket is open.

  [[nodiscard]] SocketId open(Protocol protocol);
  // A connection still sends what it holds, and then its FIN. Unread bytes cause a reset instead.
  void close(SocketId id);
  // Returns 0 when it has begun. A failure arrives later, as the result of receive() or send().
  int connect(SocketId id, SocketAddress to);
  // TCP. Returns how many bytes fitted, or -EAGAIN. Bytes may be sent before the handshake ends.
  long send(SocketId id, std::string_view bytes);
  // TCP. Appends at most `most` bytes and returns their number: 0 at the end, or -EAGAIN.
  long receive(SocketId id, std::string& to, std::size_t most = SIZE_MAX, bool peek = false);

  int bind(SocketId id, SocketAddress address);
  int listen(SocketId id, int backlog);
  [[nodiscard]] std::optional<SocketId> accept(SocketId id);
  int shutdown(SocketId id, bool reading, bool writing);
  // Resets a connection, or forgets the peer of a UDP socket. The socket is then fresh again.
  void disconnect(SocketId id);
  int send_datagram(SocketId id, std::optional<SocketAddress> to, std::string bytes);
  [[nodiscard]] std::optional<Datagram> receive_datagram(SocketId id, bool peek);
  int take_error(SocketId id);  // positive, or 0
  [[nodiscard]] SocketOptions& options(SocketId id);
  [[nodiscard]] SocketStatus status(SocketId id) const;

  // Hands over the packets between the sockets of this host, which take no time.
  void exchange_locally();
  // The open sockets whose status may have changed since the last call.
  [[nodiscard]] std::set<SocketId> take_changed() { return std::exchange(changed_, {}); }
  [[nodiscard]] std::set<std::uint16_t> open_ports() const;  // of listeners and UDP sockets
  // The host names that the DNS server was asked for and does not know, since the last call.
  [[nodiscard]] std::set<std::string> take_unknown_names() {
    return std::exchange(unknown_names_, {});
  }
  [[nodiscard]] bool has_local_connections() const { return local_connections_ > 0; }
  [[nodiscard]] std::size_t socket_count() const { return sockets_.size(); }  // with closed ones

 private:
  struct Socket;
  [[nodiscard]] Socket& at(SocketId id) const;
  Socket& add(Protocol protocol);
  void touch(Socket& socket);
  void flush(Socket& socket);
  void post(NodeId to, Packet packet, bool is_repeated = false);
  void report(Socket& socket, ConnectionEvent::Kind kind);
  void unbind(Socket& socket);
  void drop_connection(Socket& socket);
  [[nodiscard]] bool is_free(const Socket& socket, SocketAddress address) const;
  int bind_ephemeral(Socket& socket, Ip ip, SocketAddress purpose);
  [[nodiscard]] Socket* find_receiver(Protocol protocol, SocketAddress to,
                                      SocketAddress from) const;
  [[nodiscard]] std::optional<NodeId> route(Protocol protocol, SocketAddress to) const;
  [[nodiscard]] Ip source_for(Ip bound, Ip to) const;
  void deliver_syn(NodeId from, const Packet& packet);
  void deliver_segment(NodeId from, const Packet& packet);
  void deliver_datagram(NodeId from, const Packet& packet);

  Hosts& hosts_;
  NodeId self_;
  std::uint64_t seed_, last_id_;
  Instant now_;
  std::map<SocketId, std::unique_ptr<Socket>> sockets_;
  std::set<std::pair<std::uint16_t, SocketId>> ports_;  // the sockets that hold each port
  std::map<std::pair<NodeId, std::uint64_t>, SocketId> by_syn_;
  std::map<SocketAddress, std::uint64_t> ports_chosen_;  // how many, for each destination
  std::set<std::pair<Instant, SocketId>> timers_;
  std::set<SocketId> to_flush_, to_flush_locally_, changed_;
  std::size_t local_connections_ = 0;
  std::vector<OutgoingPacket> outgoing_;
  std::vector<Packet> local_;
  std::vector<ConnectionEvent> events_;
  std::set<std::string> unknown_names_;
};

}  // namespace lockstep::sim::programs
