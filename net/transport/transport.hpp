// Transport: carries encoded messages between the members of a cluster. It knows nothing of what
// they mean.
//
// Promises what a machine's Send asks for: try once. Nothing is delivered twice (but by a fault
// that says so) or damaged; anything may be lost; what one peer sends in one lane and on one
// channel arrives in order, except datagrams. A peer that is slow or away costs the others nothing,
// and nor does a busy lane: each has queues of its own, and a full one drops its oldest message.
//
// Every node dials every other one and sends on the connections it dialled. A connection starts
// with a handshake (docs/reference/transport.md); a peer with a wrong protocol version, cluster,
// name or certificate is refused with a reason in both logs. A frame that is too long, damaged or
// cut short ends its connection, and no other.
//
// Used by one thread at a time: that of `io`.
#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "core/base/strong.hpp"
#include "core/base/time.hpp"
#include "net/asio.hpp"
#include "net/log/log.hpp"
#include "net/transport/faults.hpp"

namespace lockstep::net {

struct Peer {
  NodeId id;
  std::string host;  // a name or an address
  std::uint16_t port = 0;
  friend bool operator==(const Peer&, const Peer&) = default;
};

struct TlsFiles {
  std::string certificate, key, authority;  // paths, PEM
};

// What the nodes of a cluster say of themselves when they connect, for those who know what it
// means.
struct Introductions {
  std::function<std::string()> own;  // at most 500 bytes
  // Why that node is refused, or nothing. It may be one that is no peer yet, and be made one with
  // Transport::set_peers() there. No card: its protocol has none.
  std::function<std::optional<std::string>(NodeId from, const std::optional<std::string>& card)>
      judge;
};

// With receipts, the transport keeps large amounts of data from queueing up on the path to a peer,
// where small messages could not overtake them (send_window.hpp).
struct Receipts {
  std::function<bool(NodeId peer)> is_supported;  // asked once for each connection
  // A message that the peer answers at once, on Channel::express. Pass the answer's number to
  // Transport::confirm(). Numbers are below 2^63.
  std::function<std::string(std::uint64_t number)> make_mark;
};

struct TransportOptions {
  std::string cluster;      // at most 255 bytes; peers of another one are refused
  Peer self;                // where to listen
  std::vector<Peer> peers;  // all others
  std::uint64_t incarnation = 0;
  std::optional<TlsFiles> tls;  // TLS 1.3, both sides show a certificate whose name is node-<id>
  bool datagrams = false;       // Channel::datagram goes over UDP, on the same port
  std::string datagram_key;     // authenticates datagrams (HMAC-SHA256); not empty with datagrams
  // With datagrams: only to peers that answer probes, and not at all where the port is taken.
  bool probes = false;
  std::size_t compress_above = 512;            // bytes of a datagram's payload; zlib
  std::size_t queue_bytes = 64 * 1024 * 1024;  // of one queue of one peer
  std::size_t largest_message = 32 * 1024 * 1024;
  Duration retry_low = milliseconds(50);  // between attempts to connect, doubling, with jitter
  Duration retry_high = seconds(2);
  Duration handshake_time_out = seconds(5);  // from the connection to the end of its handshake
  std::optional<Introductions> introductions;
  std::optional<Receipts> receipts;
};

// reliable: waits in the peer's queue while the peer is away. datagram: worth nothing later;
// dropped where it cannot leave at once. bulk: as reliable, but in a second queue, so that the
// lane's reliable messages do not wait behind it. express: as reliable, but ahead of all lanes and
// never held back; only for a few tiny messages.
enum class Channel : std::uint8_t { reliable, datagram, bulk, express };

// Each user of a transport sends in a lane of its own. Lanes take turns on a connection.
using Lane = std::uint8_t;
inline constexpr std::size_t lane_count = 8;

struct PeerStatus {
  NodeId id;
  bool connected = false;  // ours to it
  std::uint64_t sent_messages = 0, sent_bytes = 0, received_messages = 0, received_bytes = 0;
  std::uint64_t dropped_messages = 0;  // queue full, or away; faults excepted
  std::uint64_t queued_bytes = 0;
  std::uint64_t connects = 0;
  std::uint32_t protocol = 0;  // of our latest connection to it; 0: none yet
  std::uint64_t sent_datagrams = 0;  // of sent_messages
};

// Of nodes that say nothing of themselves when they connect.
inline constexpr std::uint32_t protocol_without_cards = 2;

class Transport {
 public:
  // False: that is no message; the connection it came on is closed.
  using Deliver = std::function<bool(NodeId from, std::string_view message)>;
  // A part of a message came from that peer and nothing else: it is alive, and whatever it says
  // waits for the rest. Not called while its way here is cut.
  using OnPart = std::function<void(NodeId from)>;

  // Throws std::runtime_error with a sentence for the operator when it cannot listen there or read
  // its certificates.
  Transport(asio::io_context& io, TransportOptions options, Deliver deliver, Log& log);
  ~Transport();  // closes everything at once
  Transport(const Transport&) = delete;
  Transport& operator=(const Transport&) = delete;

  // Queues; nothing leaves before flush(). What is for somebody who is no peer is dropped.
  void send(NodeId to, Channel channel, std::string_view message, Lane lane = 0);
  // The peer has answered that mark. Messages that waited for the receipt leave at once.
  void confirm(NodeId peer, std::uint64_t mark);
  // Closes the peer's connection, as if Deliver had returned false.
  void reject(NodeId peer);
  // Those who are no longer there are left at once, and what waited for them is gone; who is
  // reached elsewhere is dialled there.
  void set_peers(const std::vector<Peer>& peers);
  [[nodiscard]] std::uint32_t protocol_of(NodeId peer) const;  // PeerStatus::protocol
  // Connections from here on use what these files hold now; those that stand go on. Throws as the
  // constructor, and nothing is changed then. REQUIRES: it was made with TLS.
  void renew_tls(const TlsFiles& files);
  void flush();
  void on_part(OnPart heard);

  [[nodiscard]] LinkFaults& faults();
  [[nodiscard]] std::vector<PeerStatus> status() const;
  [[nodiscard]] std::uint16_t port() const;  // the one it listens on; for port 0, the one it got

 private:
  class Impl;
  std::shared_ptr<Impl> impl_;
};

}  // namespace lockstep::net
