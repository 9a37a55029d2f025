// The user's side of the transport: the socket calls.
#include "sim/hosted/programs/network/socket.hpp"

#include <algorithm>
#include <cerrno>

#include "core/base/random.hpp"

namespace lockstep::sim::programs {
namespace {

constexpr std::size_t largest_datagram = 65507;
constexpr int largest_backlog = 4096;

// As in Linux, a wildcard means this host.
SocketAddress destination_of(SocketAddress to) {
  if (is_wildcard(to.ip)) to.ip = to.ip == any_ip ? loopback_ip : loopback_ip6;
  return to;
}

}  // namespace

Transport::Socket& Transport::at(SocketId id) const { return *sockets_.at(id); }

Transport::Socket& Transport::add(Protocol protocol) {
  ++last_id_;
  return *(sockets_[last_id_] = std::make_unique<Socket>(Socket{last_id_, protocol}));
}

SocketId Transport::open(Protocol protocol) { return add(protocol).id; }
SocketOptions& Transport::options(SocketId id) {
  touch(at(id));
  return at(id).options;
}

int Transport::take_error(SocketId id) {
  changed_.insert(id);
  return std::exchange(at(id).error, 0);
}

void Transport::close(SocketId id) {
  Socket& socket = at(id);
  if (socket.is_listening) disconnect(id);
  unbind(socket);
  changed_.erase(id);
  socket.is_owned = false;
  if (!socket.stream) return void(sockets_.erase(id));
  socket.stream->abandon(now_);
  touch(socket);
}

void Transport::disconnect(SocketId id) {
  Socket& socket = at(id);
  if (socket.stream) {
    socket.stream->abort();
    flush(socket);
    socket.stream.reset();
  }
  if (std::exchange(socket.is_listening, false)) {
    for (auto& [other_id, other] : sockets_) {
      if (other->listener != id) continue;
      other->listener = 0;
      other->stream->abort();
      unbind(*other);
      touch(*other);
    }
    socket.to_accept.clear();
  }
  if (socket.bound.port == 0) unbind(socket);
  socket.local = socket.bound;
  socket.peer = {};
  socket.error = 0;
  socket.read_shut = socket.write_shut = false;
  changed_.insert(id);
}

void Transport::unbind(Socket& socket) { ports_.erase({socket.local.port, socket.id}); }

bool Transport::is_free(const Socket& socket, SocketAddress address) const {
  for (auto holder = ports_.lower_bound({address.port, 0});
       holder != ports_.end() && holder->first == address.port; ++holder) {
    const Socket& other = at(holder->second);
    if (&other == &socket || other.protocol != socket.protocol) continue;
    if (!covers(other.local.ip, address.ip) && !covers(address.ip, other.local.ip)) continue;
    if (socket.options.reuse_port && other.options.reuse_port) continue;
    if (!socket.options.reuse_address || !other.options.reuse_address || other.is_listening)
      return false;
  }
  return true;
}

// The port depends only on earlier choices for the same purpose.
int Transport::bind_ephemeral(Socket& socket, Ip ip, SocketAddress purpose) {
  const std::uint64_t start = mix_seed(seed_, purpose.ip, purpose.port, ports_chosen_[purpose]++);
  for (std::uint32_t index = 0; index < Hosts::ephemeral_ports; ++index) {
    const std::uint16_t port = hosts_.ephemeral_port(self_, start, index);
    const auto holder = ports_.lower_bound({port, 0});
    if ((holder != ports_.end() && holder->first == port) || hosts_.is_named(port)) continue;
    socket.local = {ip, port};
    ports_.insert({port, socket.id});
    return 0;
  }
  return purpose.port == 0 ? -EADDRINUSE : -EADDRNOTAVAIL;
}

int Transport::bind(SocketId id, SocketAddress address) {
  Socket& socket = at(id);
  if (!is_wildcard(address.ip) && !is_loopback(address.ip) && address.ip != hosts_.ip_of(self_))
    return -EADDRNOTAVAIL;
  if (socket.local.port != 0) return -EINVAL;
  if (address.port != 0 && !is_free(socket, address)) return -EADDRINUSE;
  socket.local = socket.bound = address;
  if (address.port == 0) return bind_ephemeral(socket, address.ip, {});
  ports_.insert({address.port, id});
  hosts_.note_bound(self_, address);
  return 0;
}

int Transport::listen(SocketId id, int backlog) {
  Socket& socket = at(id);
  if (socket.protocol != Protocol::tcp) return -EOPNOTSUPP;
  if (socket.stream) return -EINVAL;
  if (socket.local.port == 0 && bind_ephemeral(socket, socket.local.ip, {}) != 0)
    return -EADDRINUSE;
  if (!socket.is_listening && !is_free(socket, socket.local)) return -EADDRINUSE;
  socket.is_listening = true;
  socket.backlog =
      static_cast<std::size_t>(backlog < 0 ? largest_backlog : std::min(backlog, largest_backlog));
  touch(socket);
  return 0;
}

std::optional<SocketId> Transport::accept(SocketId id) {
  Socket& listener = at(id);
  if (listener.to_accept.empty()) return std::nullopt;
  Socket& socket = at(listener.to_accept.front());
  listener.to_accept.pop_front();
  socket.listener = 0;
  socket.is_owned = true;
  touch(listener);
  touch(socket);
  return socket.id;
}

std::optional<NodeId> Transport::route(Protocol protocol, SocketAddress to) const {
  if (is_loopback(to.ip) && find_receiver(protocol, to, {}) != nullptr) return self_;
  return hosts_.route(self_, to);
}

Ip Transport::source_for(Ip bound, Ip to) const {
  if (!is_wildcard(bound)) return bound;
  if (!is_loopback(to)) return hosts_.ip_of(self_);
  return to == loopback_ip6 ? loopback_ip6 : loopback_ip;
}

int Transport::connect(SocketId id, SocketAddress to) {
  Socket& socket = at(id);
  if (socket.is_listening || socket.stream) return -EISCONN;
  to = destination_of(to);
  const Ip source = source_for(socket.bound.ip, to.ip);
  const std::optional<NodeId> peer = route(socket.protocol, to);
  if (is_loopback(source) && !is_loopback(to.ip) && peer != self_) return -EINVAL;
  // Programs learn their own address by connecting a UDP socket to any public one.
  if (!peer && socket.protocol == Protocol::tcp)
    return ((to.ip ^ hosts_.ip_of(self_)) & Hosts::netmask) == 0 ? -EHOSTUNREACH : -ENETUNREACH;
  if (socket.local.port == 0 && bind_ephemeral(socket, source, to) != 0) return -EADDRNOTAVAIL;
  socket.local.ip = source;
  socket.peer = to;
  if (socket.protocol == Protocol::udp) return 0;
  const Packet header{.from = socket.local, .to = to, .sender = id};
  socket.phase = socket.stream.emplace(now_, *peer, peer == self_, header, socket.options).phase();
  socket.is_opener = true;
  if (peer == self_) ++local_connections_;
  report(socket, ConnectionEvent::Kind::connecting);
  touch(socket);
  return 0;
}

int Transport::shutdown(SocketId id, bool reading, bool writing) {
  Socket& socket = at(id);
  if (socket.is_listening) {
    if (reading) disconnect(id);
    return 0;
  }
  const bool is_tcp = socket.protocol == Protocol::tcp;
  if (is_tcp && (!socket.stream || socket.phase == TcpStream::Phase::ended)) return -ENOTCONN;
  socket.read_shut |= reading;
  socket.write_shut |= writing;
  if (is_tcp && socket.phase == TcpStream::Phase::syn_sent) socket.stream->abort();
  if (is_tcp && writing) socket.stream->finish();
  touch(socket);
  return socket.peer.port != 0 ? 0 : -ENOTCONN;
}

long Transport::send(SocketId id, std::string_view bytes) {
  Socket& socket = at(id);
  if (socket.error != 0) return -take_error(id);
  if (!socket.stream || socket.write_shut || socket.phase == TcpStream::Phase::ended) return -EPIPE;
  const std::size_t count = socket.stream->write(bytes);
  touch(socket);
  return count > 0 || bytes.empty() ? static_cast<long>(count) : -EAGAIN;
}

long Transport::receive(SocketId id, std::string& to, std::size_t most, bool peek) {
  Socket& socket = at(id);
  if (!socket.stream) return -ENOTCONN;
  if (const std::string_view unread = socket.stream->unread(); !unread.empty()) {
    const std::size_t count = std::min(most, unread.size());
    to += unread.substr(0, count);
    if (!peek) socket.stream->consume(count);
    touch(socket);
    return static_cast<long>(count);
  }
  if (socket.stream->peer_has_finished()) return 0;
  if (socket.error != 0) return -take_error(id);
  return socket.read_shut || socket.phase == TcpStream::Phase::ended ? 0 : -EAGAIN;
}

int Transport::send_datagram(SocketId id, std::optional<SocketAddress> to, std::string bytes) {
  Socket& socket = at(id);
  if (!to && socket.peer.port == 0) return -EDESTADDRREQ;
  if (to && to->port == 0) return -EINVAL;
  if (bytes.size() > largest_datagram) return -EMSGSIZE;
  if (socket.error != 0) return -take_error(id);
  if (socket.write_shut) return -EPIPE;
  if (socket.local.port == 0 && bind_ephemeral(socket, socket.local.ip, {}) != 0) return -EAGAIN;
  const SocketAddress target = to ? destination_of(*to) : socket.peer;
  const SocketAddress source{source_for(socket.local.ip, target.ip), socket.local.port};
  const std::optional<NodeId> peer = route(Protocol::udp, target);
  if (is_loopback(source.ip) && !is_loopback(target.ip) && peer != self_) return -EINVAL;
  if (peer)
    post(*peer,
         {.kind = PacketKind::datagram, .from = source, .to = target, .bytes = std::move(bytes)});
  return 0;
}

std::optional<Datagram> Transport::receive_datagram(SocketId id, bool peek) {
  Socket& socket = at(id);
  if (socket.datagrams.empty()) return std::nullopt;
  Datagram first = socket.datagrams.front();
  if (peek) return first;
  socket.datagrams.pop_front();
  socket.datagram_bytes -= first.bytes.size() + datagram_overhead;
  touch(socket);
  return first;
}

SocketStatus Transport::status(SocketId id) const {
  using State = SocketStatus::State;
  const Socket& socket = at(id);
  SocketStatus status{.local = socket.local,
                      .peer = socket.peer,
                      .writable = true,
                      .read_shut = socket.read_shut,
                      .write_shut = socket.write_shut,
                      .error = socket.error,
                      .arrivals = socket.arrivals};
  if (socket.is_listening) {
    status.state = State::listening;
    status.readable = !socket.to_accept.empty();
    status.writable = false;
  } else if (socket.protocol == Protocol::udp) {
    if (socket.peer.port != 0) status.state = State::connected;
    status.readable = !socket.datagrams.empty() || socket.error != 0 || socket.read_shut;
    if (!socket.datagrams.empty()) status.unread = socket.datagrams.front().bytes.size();
  } else if (socket.stream) {
    const bool is_open = socket.phase == TcpStream::Phase::open;
    const bool has_ended = socket.phase == TcpStream::Phase::ended;
    status.state = is_open ? State::connected : has_ended ? State::ended : State::connecting;
    status.read_shut |= has_ended || socket.stream->peer_has_finished();
    status.write_shut |= has_ended;
    status.unread = socket.stream->unread().size();
    status.unsent = socket.stream->unacknowledged();
    status.readable = status.read_shut || status.unread > 0;
    status.writable = status.write_shut || (is_open && socket.stream->has_room());
    status.arrivals = socket.stream->received();
  }
  return status;
}

}  // namespace lockstep::sim::programs
