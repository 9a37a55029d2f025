#include "net/transport/transport.hpp"

#include <algorithm>
#include <iterator>
#include <map>
#include <stdexcept>

#include "core/base/check.hpp"
#include "core/wire/frame.hpp"
#include "net/transport/datagrams.hpp"
#include "net/transport/incoming.hpp"
#include "net/transport/outgoing.hpp"
#include "net/transport/shared.hpp"

namespace lockstep::net {

class Transport::Impl {
 public:
  Impl(asio::io_context& io, TransportOptions options, Deliver deliver, Log& log)
      : shared_(io, std::move(options), std::move(deliver), log,
                [this](const Passage& passage, std::string_view message, Links::When when) {
                  passed(passage, message, when);
                }) {
    listen();
    set_peers(shared_.options.peers);
    incoming_->start();
    if (datagrams_) datagrams_->start();
  }
  ~Impl() {
    incoming_->close();
    if (datagrams_) datagrams_->close();
  }
  Impl(const Impl&) = delete;
  Impl& operator=(const Impl&) = delete;

  void send(NodeId to, Channel channel, std::string_view message, Lane lane) {
    if (shared_.links.faults.untouched()) [[likely]] {
      if (Outgoing* const outgoing = outgoing_to(to)) leave(*outgoing, lane, channel, message);
    } else if (shared_.find(to) != nullptr) {
      shared_.links.carry({to, Direction::out, channel, lane}, message);
    }
  }
  void confirm(NodeId peer, std::uint64_t mark) {
    if (Outgoing* const outgoing = outgoing_to(peer)) outgoing->confirm(mark);
  }
  void reject(NodeId peer) { incoming_->expel(peer, std::string(not_a_message)); }
  void flush() {
    if (datagrams_) datagrams_->flush();
    for (const auto& [id, outgoing] : outgoing_) outgoing->flush();
  }
  void set_peers(const std::vector<Peer>& peers) {
    const auto is_peer = [&](NodeId id) {
      return std::any_of(peers.begin(), peers.end(),
                         [&](const Peer& peer) { return peer.id == id; });
    };
    for (auto place = outgoing_.begin(); place != outgoing_.end();)
      place = is_peer(place->first) ? std::next(place) : leave(place);
    for (const Peer& peer : peers) {
      check(peer.id != shared_.options.self.id, "a node is no peer of itself");
      const auto place = outgoing_.find(peer.id);
      if (place != outgoing_.end()) {
        if (place->second->member().peer == peer) continue;
        leave(place);
      }
      Member& member = shared_.members[peer.id];
      member.peer = peer;
      member.status.id = peer.id;
      member.gone = false;
      outgoing_.emplace(peer.id, std::make_unique<Outgoing>(shared_, member));
    }
  }
  [[nodiscard]] std::uint32_t protocol_of(NodeId peer) {
    const Member* const member = shared_.find(peer);
    return member == nullptr ? 0 : member->status.protocol;
  }
  void on_part(OnPart heard) { shared_.on_part = std::move(heard); }
  void renew_tls(const TlsFiles& files) { shared_.renew_tls(files); }
  LinkFaults& faults() { return shared_.links.faults; }
  [[nodiscard]] std::vector<PeerStatus> status() const {
    std::vector<PeerStatus> all;
    for (const auto& [id, outgoing] : outgoing_) {
      all.push_back(outgoing->member().status);
      all.back().queued_bytes = outgoing->queued_bytes();
    }
    return all;
  }
  [[nodiscard]] std::uint16_t port() const { return incoming_->local().port(); }

 private:
  // For port 0 TCP gets a free port, which UDP may find taken.
  void listen() {
    for (int attempts = shared_.options.self.port == 0 ? 10 : 1;; --attempts) {
      incoming_ =
          std::make_shared<Incoming>(shared_, [this](NodeId peer) { outgoing_to(peer)->hurry(); });
      if (!shared_.options.datagrams) return;
      try {
        datagrams_ = std::make_shared<Datagrams>(shared_, incoming_->local());
        return;
      } catch (const boost::system::system_error& error) {
        if (attempts > 1) continue;
        if (shared_.options.probes)
          return shared_.log.warning(
              "heartbeats travel over TCP: the UDP port cannot be had",
              {{"address", to_text(incoming_->local())}, {"reason", error.code().message()}});
        throw std::runtime_error("cannot receive datagrams at " + to_text(incoming_->local()) +
                                 ": " + error.code().message() +
                                 "; free that UDP port or configure another one");
      }
    }
  }

  using Ways = std::map<NodeId, std::unique_ptr<Outgoing>>;

  // Null: no peer.
  Outgoing* outgoing_to(NodeId id) {
    const auto place = outgoing_.find(id);
    return place == outgoing_.end() ? nullptr : place->second.get();
  }

  // Whoever calls may be its own connection, which ends when that has returned.
  Ways::iterator leave(Ways::iterator place) {
    Member& member = place->second->member();
    member.gone = true;
    member.status = {};
    incoming_->expel(member.peer.id, "it is no peer of this node any more");
    place->second->close();
    asio::post(shared_.io, [kept = std::move(place->second)] {});
    return outgoing_.erase(place);
  }

  void leave(Outgoing& to, Lane lane, Channel channel, std::string_view message) {
    if (channel == Channel::datagram && datagrams_) {
      if (const auto at = to.endpoint(); at && datagrams_->push(to.member(), *at, message)) return;
    }
    // Away, or too large for one: the stream's queue decides.
    to.push(lane, channel, message);
  }

  void passed(const Passage& passage, std::string_view message, Links::When when) {
    if (passage.direction == Direction::in) {
      if (shared_.deliver(passage.peer, message) || passage.channel == Channel::datagram) return;
      return reject(passage.peer);
    }
    Outgoing* const to = outgoing_to(passage.peer);
    if (to == nullptr) return;
    leave(*to, passage.lane, passage.channel, message);
    if (when == Links::When::at_once) return;
    if (datagrams_) datagrams_->flush();
    to->flush();
  }

  Shared shared_;
  std::shared_ptr<Incoming> incoming_;
  std::shared_ptr<Datagrams> datagrams_;  // null without them
  Ways outgoing_;
};

Transport::Transport(asio::io_context& io, TransportOptions options, Deliver deliver, Log& log) {
  check(options.cluster.size() <= 255, "a cluster's name has at most 255 bytes");
  check(options.largest_message <= wire::largest_payload, "the largest message fits into a frame");
  check(!options.datagrams || !options.datagram_key.empty(), "datagrams have a key");
  impl_ = std::make_shared<Impl>(io, std::move(options), std::move(deliver), log);
}

Transport::~Transport() = default;

void Transport::send(NodeId to, Channel channel, std::string_view message, Lane lane) {
  impl_->send(to, channel, message, lane);
}
void Transport::confirm(NodeId peer, std::uint64_t mark) { impl_->confirm(peer, mark); }
void Transport::reject(NodeId peer) { impl_->reject(peer); }
void Transport::renew_tls(const TlsFiles& files) { impl_->renew_tls(files); }
void Transport::flush() { impl_->flush(); }
void Transport::set_peers(const std::vector<Peer>& peers) { impl_->set_peers(peers); }
std::uint32_t Transport::protocol_of(NodeId peer) const { return impl_->protocol_of(peer); }
void Transport::on_part(OnPart heard) { impl_->on_part(std::move(heard)); }
LinkFaults& Transport::faults() { return impl_->faults(); }
std::vector<PeerStatus> Transport::status() const { return impl_->status(); }
std::uint16_t Transport::port() const { return impl_->port(); }

}  // namespace lockstep::net
