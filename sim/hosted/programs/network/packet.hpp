// What travels over the simulated links between unmodified programs: TCP segments and datagrams.
#pragma once

#include <compare>
#include <cstddef>
#include <cstdint>
#include <string_view>

#include "core/base/bytes.hpp"
#include "core/base/time.hpp"

namespace lockstep::sim::programs {

// An IPv4 address in host order. Three numbers of the reserved block 0.0.0.0/8 stand for IPv6.
using Ip = std::uint32_t;
inline constexpr Ip any_ip = 0;                // 0.0.0.0
inline constexpr Ip loopback_ip6 = 1;          // ::1
inline constexpr Ip any_ip6 = 2;               // :: with IPV6_V6ONLY
inline constexpr Ip any_ip_of_both = 3;        // :: without it
inline constexpr Ip loopback_ip = 0x7f000001;  // 127.0.0.1

struct SocketAddress {
  Ip ip = any_ip;
  std::uint16_t port = 0;

  static constexpr std::string_view name = "address";
  static constexpr void fields(auto& self, auto&& visit) {
    visit("ip", self.ip);
    visit("port", self.port);
  }
  friend auto operator<=>(const SocketAddress&, const SocketAddress&) = default;
};

enum class PacketKind : std::uint8_t {
  syn,
  syn_ack,
  ack,
  probe,  // asks for an acknowledgement: for keep-alive, or while the window is closed
  data,
  fin,  // the last segment, which may have bytes
  reset,
  datagram,
  unreachable  // no socket took a datagram
};
constexpr std::size_t enumerator_count(PacketKind) { return 9; }
constexpr std::string_view name_of(PacketKind kind) {
  constexpr std::string_view names[] = {"syn", "syn_ack", "ack",      "probe",      "data",
                                        "fin", "reset",   "datagram", "unreachable"};
  return names[static_cast<std::size_t>(kind)];
}

struct Packet {
  PacketKind kind = PacketKind::ack;
  SocketAddress from = {}, to = {};
  // Each end numbers its connections, and no number is used again after a restart. That does the
  // work of TCP's initial sequence numbers and of its TIME-WAIT state.
  std::uint64_t sender = 0, receiver = 0;
  std::uint64_t sequence = 0;      // of the first byte, from 0; the FIN counts as one byte
  std::uint64_t acknowledged = 0;  // the sender has received all bytes before this one
  std::uint64_t limit = 0;         // the sender has room for all bytes before this one
  bool gap = false;                // the sender also holds later bytes
  Instant sent = {}, echo = {};    // the timestamps of RFC 7323
  Bytes bytes = {};

  static constexpr std::string_view name = "packet";
  static constexpr void fields(auto& self, auto&& visit) {
    visit("kind", self.kind);
    visit("from", self.from);
    visit("to", self.to);
    visit("sender", self.sender);
    visit("receiver", self.receiver);
    visit("sequence", self.sequence);
    visit("acknowledged", self.acknowledged);
    visit("limit", self.limit);
    visit("gap", self.gap);
    visit("sent", self.sent);
    visit("echo", self.echo);
    visit("bytes", self.bytes);
  }
  friend bool operator==(const Packet&, const Packet&) = default;
};

}  // namespace lockstep::sim::programs
