// The tables of sockets in /proc/net, which ss and netstat read.
#include "sim/hosted/programs/sockets/socket_relay.hpp"
#ifdef __x86_64__

#include <fmt/format.h>
#include <netinet/in.h>
#include <netinet/tcp.h>

namespace lockstep::sim::programs {
namespace {

std::string address_in_table(int family, SocketAddress address) {
  if (family == AF_INET) return fmt::format("{:08X}:{:04X}", htonl(address.ip), address.port);
  const in6_addr ip = address.port == 0 ? in6addr_any : ip6_of(address.ip);
  return fmt::format("{:08X}{:08X}{:08X}{:08X}:{:04X}", ip.s6_addr32[0], ip.s6_addr32[1],
                     ip.s6_addr32[2], ip.s6_addr32[3], address.port);
}

int state_in_table(const SocketStatus& status) {
  switch (status.state) {
    case SocketStatus::State::listening: return TCP_LISTEN;
    case SocketStatus::State::connecting: return TCP_SYN_SENT;
    case SocketStatus::State::connected:
      return status.read_shut    ? TCP_CLOSE_WAIT
             : status.write_shut ? TCP_FIN_WAIT2
                                 : TCP_ESTABLISHED;
    default: return TCP_CLOSE;
  }
}

}  // namespace

std::optional<std::string> SocketRelay::table(std::string_view name, Extension* disk) const {
  const int family = name.ends_with('6') ? AF_INET6 : AF_INET;
  if (family == AF_INET6) name.remove_suffix(1);
  if (name != "tcp" && name != "udp") return std::nullopt;
  std::string text =
      "  sl  local_address rem_address   st tx_queue rx_queue tr tm->when retrnsmt   uid  timeout "
      "inode\n";
  std::size_t row = 0;
  for (const auto& [id, entry] : entries_) {
    if (entry.family != family || entry.is_tcp() != (name == "tcp")) continue;
    const SocketStatus status = transport_.status(id);
    const int state = state_in_table(status);
    if (status.local.port == 0 || (entry.is_tcp() && state == TCP_CLOSE)) continue;
    text += fmt::format(
        "{:4}: {} {} {:02X} {:08X}:{:08X} 00:00000000 00000000  1000        0 {} 1 "
        "0000000000000000\n",
        row++, address_in_table(family, status.local), address_in_table(family, status.peer), state,
        status.unsent, status.unread,
        disk == nullptr ? entry.inode : disk->seen_inode(entry.device, entry.inode));
  }
  return text;
}

}  // namespace lockstep::sim::programs

#endif
