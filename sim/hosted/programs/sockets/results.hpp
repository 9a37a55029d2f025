// Writes the structures that socket calls return.
#pragma once
#ifdef __x86_64__

#include <netinet/in.h>
#include <sys/socket.h>

#include <algorithm>
#include <string>
#include <string_view>

#include "sim/hosted/programs/network/hosts.hpp"
#include "sim/hosted/supervisor/extension.hpp"

namespace lockstep::sim::programs {

template <class T>
[[nodiscard]] std::string bytes_of(const T& value) {
  return {reinterpret_cast<const char*>(&value), sizeof value};
}

// Writes as much as fits into the size at `size_at`, and then the whole size, as accept() does.
inline void give_sized(supervisor::Call& call, supervisor::Address to, supervisor::Address size_at,
                       std::string_view bytes) {
  if (to == 0) return;
  const std::size_t room = call.thread().read<socklen_t>(size_at);
  call.thread().write_bytes(to, bytes.data(), std::min(room, bytes.size()));
  call.thread().write(size_at, static_cast<socklen_t>(bytes.size()));
}

[[nodiscard]] inline in6_addr ip6_of(Ip ip) {
  if (is_wildcard(ip) || ip == loopback_ip6)
    return is_wildcard(ip) ? in6addr_any : in6addr_loopback;
  in6_addr mapped{};
  mapped.s6_addr32[2] = htonl(0xffff);
  mapped.s6_addr32[3] = htonl(ip);
  return mapped;
}

}  // namespace lockstep::sim::programs

#endif
