// The owner's side of the transport: time, and the packets that come and go.
#include "sim/hosted/programs/network/transport.hpp"

#include <algorithm>
#include <cerrno>

#include "core/base/random.hpp"
#include "sim/hosted/programs/network/name_server.hpp"
#include "sim/hosted/programs/network/socket.hpp"

namespace lockstep::sim::programs {
namespace {

Packet refusal_of(const Packet& packet, PacketKind kind) {
  return {.kind = kind,
          .from = packet.to,
          .to = packet.from,
          .sender = packet.receiver,
          .receiver = packet.sender,
          .sequence = packet.acknowledged};
}

ConnectionEvent::Kind ending_of(int failure) {
  using Kind = ConnectionEvent::Kind;
  if (failure == ECONNREFUSED) return Kind::refused;
  if (failure == ETIMEDOUT) return Kind::timed_out;
  return failure == 0 ? Kind::closed : Kind::reset;
}

}  // namespace

Transport::Transport(Hosts& hosts, NodeId self, std::uint64_t seed)
    : hosts_(hosts), self_(self), seed_(seed), last_id_(mix_seed(seed, self.value()) >> 16) {}

Transport::~Transport() = default;

void Transport::advance(Instant now) {
  now_ = std::max(now_, now);
  while (!timers_.empty() && timers_.begin()->first <= now_) flush(at(timers_.begin()->second));
  exchange_locally();
}

std::optional<Instant> Transport::deadline() const {
  return timers_.empty() ? std::nullopt : std::optional(timers_.begin()->first);
}

std::vector<OutgoingPacket> Transport::take_packets() {
  exchange_locally();
  while (!to_flush_.empty()) flush(at(*to_flush_.begin()));
  return std::exchange(outgoing_, {});
}

void Transport::exchange_locally() {
  while (!to_flush_locally_.empty() || !local_.empty()) {
    while (!to_flush_locally_.empty()) flush(at(*to_flush_locally_.begin()));
    for (const Packet& packet : std::exchange(local_, {})) deliver(self_, packet);
  }
}

void Transport::touch(Socket& socket) {
  if (socket.is_owned) changed_.insert(socket.id);
  if (socket.stream)
    (socket.stream->peer() == self_ ? to_flush_locally_ : to_flush_).insert(socket.id);
}

void Transport::post(NodeId to, Packet packet, bool is_repeated) {
  if (to == self_) return local_.push_back(std::move(packet));
  outgoing_.push_back({to, std::move(packet), is_repeated});
}

void Transport::report(Socket& socket, ConnectionEvent::Kind kind) {
  if (socket.is_opener && socket.stream->peer() != self_)
    events_.push_back({kind, socket.id, socket.stream->peer(), socket.peer.port});
}

// Sends what the stream has to send, and follows its phase. This may delete the socket.
void Transport::flush(Socket& socket) {
  using Phase = TcpStream::Phase;
  to_flush_.erase(socket.id);
  to_flush_locally_.erase(socket.id);
  std::vector<OutgoingPacket> packets;
  socket.stream->emit(now_, packets);
  for (OutgoingPacket& one : packets) post(one.to, std::move(one.packet), one.is_repeated);
  if (const auto next = socket.stream->deadline(); next != socket.timer) {
    if (socket.timer) timers_.erase({*socket.timer, socket.id});
    if ((socket.timer = next)) timers_.insert({*next, socket.id});
  }
  const Phase before = std::exchange(socket.phase, socket.stream->phase());
  if (socket.phase != before && socket.is_owned) changed_.insert(socket.id);
  if (socket.phase != before && socket.phase == Phase::ended) {
    socket.error = socket.stream->failure();
    report(socket, ending_of(socket.error));
    drop_connection(socket);
  }
  const bool awaits_accept = socket.listener != 0 && before != Phase::syn_received;
  if (socket.phase == Phase::ended && !socket.is_owned && !awaits_accept) sockets_.erase(socket.id);
}

// No packet finds the connection after this.
void Transport::drop_connection(Socket& socket) {
  if (socket.stream->peer() == self_) --local_connections_;
  if (!socket.is_opener) by_syn_.erase({socket.stream->peer(), socket.stream->peer_number()});
  if (socket.bound.port == 0) unbind(socket);
}

void Transport::deliver(NodeId from, const Packet& packet) {
  switch (packet.kind) {
    case PacketKind::syn: return deliver_syn(from, packet);
    case PacketKind::datagram:
    case PacketKind::unreachable: return deliver_datagram(from, packet);
    default: return deliver_segment(from, packet);
  }
}

void Transport::deliver_syn(NodeId from, const Packet& packet) {
  if (packet.sender == 0) return;  // damaged on its way
  auto known = by_syn_.find({from, packet.sender});
  if (known == by_syn_.end()) {
    SocketAddress to = packet.to, peer = packet.from;
    Socket* listener = find_receiver(Protocol::tcp, to, peer);
    // As if the scenario's clients ran on the server's machine.
    for (const Ip ip : {loopback_ip, loopback_ip6}) {
      if (listener != nullptr || !is_client(from) || is_loopback(packet.to.ip)) break;
      to.ip = peer.ip = ip;
      listener = find_receiver(Protocol::tcp, to, peer);
    }
    if (listener == nullptr) return post(from, refusal_of(packet, PacketKind::reset));
    if (listener->to_accept.size() > listener->backlog) return;
    Socket& socket = add(Protocol::tcp);
    socket.options = listener->options;
    socket.is_owned = false;
    socket.listener = listener->id;
    socket.local = to;
    socket.peer = peer;
    const Packet header{
        .from = packet.to, .to = packet.from, .sender = socket.id, .receiver = packet.sender};
    socket.phase = socket.stream.emplace(now_, from, from == self_, header, socket.options).phase();
    if (from == self_) ++local_connections_;
    ports_.insert({to.port, socket.id});
    known = by_syn_.emplace(std::pair(from, packet.sender), socket.id).first;
  }
  Socket& socket = at(known->second);
  socket.stream->deliver(now_, packet);
  touch(socket);
}

void Transport::deliver_segment(NodeId from, const Packet& packet) {
  using Phase = TcpStream::Phase;
  const auto found = sockets_.find(packet.receiver);
  Socket* const socket = found == sockets_.end() ? nullptr : found->second.get();
  const auto is_for = [&](const TcpStream& stream) {
    if (stream.peer() != from || stream.phase() == Phase::ended) return false;
    if (stream.phase() != Phase::syn_sent) return stream.peer_number() == packet.sender;
    // The port tells a new attempt of this socket from an earlier one.
    return packet.to == socket->local &&
           (packet.kind == PacketKind::syn_ack || packet.kind == PacketKind::reset);
  };
  if (socket == nullptr || !socket->stream || !is_for(*socket->stream)) {
    if (packet.kind != PacketKind::reset) post(from, refusal_of(packet, PacketKind::reset));
    return;
  }
  socket->stream->deliver(now_, packet);
  touch(*socket);
  if (socket->stream->phase() == Phase::ended) return flush(*socket);
  if (socket->stream->phase() == socket->phase) return;
  socket->phase = Phase::open;
  report(*socket, ConnectionEvent::Kind::connected);
  if (socket->listener == 0) return;
  Socket& listener = at(socket->listener);
  listener.to_accept.push_back(socket->id);
  ++listener.arrivals;
  touch(listener);
}

void Transport::deliver_datagram(NodeId from, const Packet& packet) {
  Socket* const socket = find_receiver(Protocol::udp, packet.to, packet.from);
  if (packet.kind == PacketKind::unreachable) {
    if (socket == nullptr || socket->peer != packet.from) return;
    socket->error = ECONNREFUSED;
  } else if (socket == nullptr) {
    Packet reply = refusal_of(packet, PacketKind::unreachable);
    const bool is_query = from == self_ && packet.to == name_server_address;
    if (auto answer = is_query ? answer_name_query(hosts_, packet.bytes.view(), unknown_names_)
                               : std::nullopt) {
      reply.kind = PacketKind::datagram;
      reply.bytes = std::move(*answer);
    }
    return post(from, std::move(reply));
  } else if (socket->datagram_bytes < socket->options.receive_buffer) {
    socket->datagram_bytes += packet.bytes.size() + datagram_overhead;
    socket->datagrams.push_back({packet.from, packet.to, packet.bytes});
  }
  ++socket->arrivals;
  touch(*socket);
}

std::set<std::uint16_t> Transport::open_ports() const {
  std::set<std::uint16_t> ports;
  for (const auto& [port, id] : ports_) {
    if (at(id).is_listening || at(id).protocol == Protocol::udp) ports.insert(port);
  }
  return ports;
}

// The listener or UDP socket that fits best. Sockets that share a port share the senders.
Transport::Socket* Transport::find_receiver(Protocol protocol, SocketAddress to,
                                            SocketAddress from) const {
  std::vector<Socket*> best;
  int best_fit = 0;
  for (auto holder = ports_.lower_bound({to.port, 0});
       holder != ports_.end() && holder->first == to.port; ++holder) {
    Socket& socket = at(holder->second);
    if (socket.protocol != protocol || !covers(socket.local.ip, to.ip)) continue;
    if (protocol == Protocol::tcp ? !socket.is_listening
                                  : socket.peer.port != 0 && socket.peer != from)
      continue;
    const int fit = socket.peer.port != 0 ? 2 : is_wildcard(socket.local.ip) ? 0 : 1;
    if (fit > best_fit) best.clear();
    if (fit >= best_fit) best.push_back(&socket);
    best_fit = std::max(best_fit, fit);
  }
  if (best.empty()) return nullptr;
  if (!best.back()->options.reuse_port) return best.back();
  return best[mix_seed(from.ip, from.port) % best.size()];
}

}  // namespace lockstep::sim::programs
