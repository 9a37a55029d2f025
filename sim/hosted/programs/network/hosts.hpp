// The hosts of a run, their addresses, and the host to which a loopback port belongs.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "core/base/strong.hpp"
#include "sim/hosted/programs/network/packet.hpp"

namespace lockstep::sim::programs {

[[nodiscard]] constexpr bool is_loopback(Ip ip) { return ip >> 24 == 127 || ip == loopback_ip6; }
[[nodiscard]] constexpr bool is_wildcard(Ip ip) {
  return ip == any_ip || ip == any_ip6 || ip == any_ip_of_both;
}
[[nodiscard]] std::string ip_text(Ip ip);  // "10.0.0.1"

// All transports of one run share one of these.
class Hosts {
 public:
  static constexpr Ip netmask = 0xff000000;

  // Add every node and client before the run starts. `ports` are those that the scenario names.
  void add(NodeId host, const std::vector<std::uint16_t>& ports = {});
  void add_name(NodeId host, const std::string& name) { names_[name] = host; }  // in lower case

  // The first node has 10.0.0.1, and the first client has 10.128.0.1.
  [[nodiscard]] Ip ip_of(NodeId host) const { return hosts_.at(host).ip; }
  [[nodiscard]] std::optional<Ip> ip_named(const std::string& name) const;
  // The host that gets a packet which `from` sends, or nothing if there is no such host. A loopback
  // address leads to the only node that names the port, or that has bound it; else back to `from`.
  [[nodiscard]] std::optional<NodeId> route(NodeId from, SocketAddress to) const;

  // For the transport.
  void note_bound(NodeId host, SocketAddress address);
  [[nodiscard]] bool is_named(std::uint16_t port) const { return named_.contains(port); }
  // The host's own share of the ephemeral ports comes first, so that replies over loopback find it.
  // The indexes from 0 to `ephemeral_ports` - 1 give every such port.
  static constexpr std::uint32_t first_ephemeral_port = 32768, ephemeral_ports = 28232;
  [[nodiscard]] std::uint16_t ephemeral_port(NodeId host, std::uint64_t start,
                                             std::uint32_t index) const;

 private:
  struct Host {
    Ip ip;
    std::uint32_t rank;  // in the order of add()
  };
  std::map<NodeId, Host> hosts_;
  std::map<Ip, NodeId> by_ip_;
  std::map<std::string, NodeId> names_;  // besides n1, c1 and so on
  std::vector<NodeId> by_rank_;
  std::uint32_t nodes_ = 0, clients_ = 0;
  std::map<std::uint16_t, std::set<NodeId>> named_;
  bool share_ports_ = false;  // two nodes name the same port, so each has its own loopback
  bool has_aliases_ = false;  // a node serves a named port on an address such as 127.0.0.2
  std::map<SocketAddress, std::set<NodeId>> bound_;
};

}  // namespace lockstep::sim::programs
