#include "sim/hosted/programs/network/hosts.hpp"

#include <algorithm>

#include "core/text/to_text.hpp"

namespace lockstep::sim::programs {

std::string ip_text(Ip ip) {
  if (ip != any_ip && ip <= any_ip_of_both) return ip == loopback_ip6 ? "::1" : "::";
  std::string text = std::to_string(ip >> 24);
  for (const int shift : {16, 8, 0}) text.append(".").append(std::to_string(ip >> shift & 255));
  return text;
}

void Hosts::add(NodeId host, const std::vector<std::uint16_t>& ports) {
  constexpr Ip first_node = 0x0a000001, first_client = 0x0a800001;
  const Ip ip = is_client(host) ? first_client + clients_++ : first_node + nodes_++;
  hosts_[host] = {ip, static_cast<std::uint32_t>(by_rank_.size())};
  by_ip_[ip] = host;
  by_rank_.push_back(host);
  for (const std::uint16_t port : ports) {
    named_[port].insert(host);
    if (named_[port].size() > 1) share_ports_ = true;
  }
}

std::optional<Ip> Hosts::ip_named(const std::string& name) const {
  if (const auto named = names_.find(name); named != names_.end()) return ip_of(named->second);
  for (const auto& [id, host] : hosts_) {
    if (display_name(id) == name) return host.ip;
  }
  return name == "localhost" ? std::optional(loopback_ip) : std::nullopt;
}

std::optional<NodeId> Hosts::route(NodeId from, SocketAddress to) const {
  if (!is_loopback(to.ip)) {
    const auto found = by_ip_.find(to.ip);
    return found == by_ip_.end() ? std::nullopt : std::optional(found->second);
  }
  const auto only = [&](const std::set<NodeId>& hosts) {
    return hosts.size() == 1 ? *hosts.begin() : from;
  };
  const auto alias = bound_.find(to);
  if (has_aliases_ && alias != bound_.end()) return only(alias->second);
  if (const auto named = named_.find(to.port); named != named_.end()) return only(named->second);
  const bool on_one_machine = !share_ports_ && !named_.empty();
  if (const auto bound = bound_.find({any_ip, to.port}); bound != bound_.end())
    return on_one_machine ? only(bound->second) : from;
  if (to.port < first_ephemeral_port) return from;
  return by_rank_[(to.port - first_ephemeral_port) % by_rank_.size()];
}

void Hosts::note_bound(NodeId host, SocketAddress address) {
  // Some tutorials give the nodes 127.0.0.1, 127.0.0.2 and so on, with the same port.
  if (is_loopback(address.ip)) bound_[address].insert(host);
  if (address.ip >> 24 == 127 && address.ip != loopback_ip && is_named(address.port))
    has_aliases_ = true;
  bound_[{any_ip, address.port}].insert(host);
}

std::uint16_t Hosts::ephemeral_port(NodeId host, std::uint64_t start, std::uint32_t index) const {
  const std::uint64_t count = by_rank_.size();
  const std::uint64_t share = std::max<std::uint64_t>(ephemeral_ports / count, 1);
  const std::uint64_t rank = (hosts_.at(host).rank + index / share) % count;
  const std::uint64_t offset = (start % share + index) % share * count + rank;
  return static_cast<std::uint16_t>(first_ephemeral_port + offset % ephemeral_ports);
}

}  // namespace lockstep::sim::programs
