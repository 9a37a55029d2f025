// The network interfaces of a simulated host: lo, and eth0 with the host's own address.
#pragma once
#ifdef __x86_64__

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "sim/hosted/programs/network/packet.hpp"
#include "sim/hosted/supervisor/extension.hpp"

namespace lockstep::sim::programs {

inline constexpr int loopback_interface = 1, ethernet_interface = 2, ethernet_mtu = 1500;
inline constexpr std::uint32_t netlink_port = 1;  // of every netlink socket

// The datagrams that answer the requests to NETLINK_ROUTE in `requests`.
[[nodiscard]] std::vector<std::string> answer_netlink(supervisor::Call& call,
                                                      std::string_view requests, Ip own);
// The result of an ioctl such as SIOCGIFCONF.
[[nodiscard]] long answer_interface_request(supervisor::Call& call, Ip own);

}  // namespace lockstep::sim::programs

#endif
