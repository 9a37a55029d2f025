#include "sim/hosted/programs/sockets/interfaces.hpp"
#ifdef __x86_64__

#include <linux/rtnetlink.h>
#include <net/if.h>
#include <net/if_arp.h>
#include <sys/ioctl.h>

#include <array>
#include <cerrno>
#include <cstring>

#include "sim/hosted/programs/sockets/results.hpp"

namespace lockstep::sim::programs {
namespace {

struct NetworkInterface {
  int index;
  std::string name;
  unsigned short type, flags;
  int mtu;
  Ip ip, broadcast;
  std::string hardware;
};
constexpr unsigned char prefix_bits = 8;  // of both interfaces

std::array<NetworkInterface, 2> interfaces_of(Ip own) {
  constexpr unsigned short up = IFF_UP | IFF_RUNNING;
  return {{{loopback_interface, "lo", ARPHRD_LOOPBACK, up | IFF_LOOPBACK, 65536, loopback_ip, 0,
            std::string(6, '\0')},
           {ethernet_interface, "eth0", ARPHRD_ETHER, up | IFF_BROADCAST | IFF_MULTICAST,
            ethernet_mtu, own, own | ~Hosts::netmask, "\x02\x4c" + bytes_of(htonl(own))}}};
}

std::string netlink_attribute(unsigned short type, const std::string& data) {
  std::string all =
      bytes_of(rtattr{static_cast<unsigned short>(RTA_LENGTH(data.size())), type}) + data;
  all.resize(RTA_SPACE(data.size()));
  return all;
}

std::string netlink_message(const nlmsghdr& request, std::uint16_t type, const std::string& body) {
  const auto size = static_cast<std::uint32_t>(NLMSG_HDRLEN + body.size());
  const bool is_part = type != NLMSG_ERROR && (request.nlmsg_flags & NLM_F_DUMP) != 0;
  const std::uint16_t flags = is_part ? NLM_F_MULTI : 0;
  return bytes_of(nlmsghdr{size, type, flags, request.nlmsg_seq, netlink_port}) + body;
}

std::string netlink_dump(const nlmsghdr& request, int family, const NetworkInterface& one) {
  const auto index = static_cast<unsigned>(one.index);
  const bool is_local = one.index == loopback_interface;
  const std::string name = one.name + '\0', ip = bytes_of(htonl(one.ip));
  if (request.nlmsg_type == RTM_GETLINK)
    return netlink_message(request, RTM_NEWLINK,
                           bytes_of(ifinfomsg{AF_UNSPEC, 0, one.type, one.index, one.flags, 0}) +
                               netlink_attribute(IFLA_IFNAME, name) +
                               netlink_attribute(IFLA_MTU, bytes_of(one.mtu)) +
                               netlink_attribute(IFLA_TXQLEN, bytes_of(1000)) +
                               netlink_attribute(IFLA_ADDRESS, one.hardware));
  if (request.nlmsg_type == RTM_GETROUTE) {
    if (is_local || family == AF_INET6) return "";
    const rtmsg by_default{AF_INET,           0,           0, 0, RT_TABLE_MAIN, RTPROT_BOOT,
                           RT_SCOPE_UNIVERSE, RTN_UNICAST, 0};
    return netlink_message(request, RTM_NEWROUTE,
                           bytes_of(by_default) +
                               netlink_attribute(RTA_GATEWAY, bytes_of(htonl(one.broadcast - 1))) +
                               netlink_attribute(RTA_OIF, bytes_of(index)));
  }
  const unsigned char scope = is_local ? RT_SCOPE_HOST : RT_SCOPE_UNIVERSE;
  std::string all;
  if (family != AF_INET6)
    all =
        netlink_message(request, RTM_NEWADDR,
                        bytes_of(ifaddrmsg{AF_INET, prefix_bits, IFA_F_PERMANENT, scope, index}) +
                            netlink_attribute(IFA_ADDRESS, ip) + netlink_attribute(IFA_LOCAL, ip) +
                            netlink_attribute(IFA_LABEL, name));
  if (family != AF_INET && is_local)
    all += netlink_message(request, RTM_NEWADDR,
                           bytes_of(ifaddrmsg{AF_INET6, 128, IFA_F_PERMANENT, scope, index}) +
                               netlink_attribute(IFA_ADDRESS, bytes_of(in6addr_loopback)));
  return all;
}

void put_interface_address(ifreq& request, Ip ip) {
  const sockaddr_in address{AF_INET, 0, {htonl(ip)}, {}};
  std::memcpy(&request.ifr_addr, &address, sizeof address);
}

long list_interfaces(supervisor::Call& call, Ip own) {
  auto list = call.thread().read<ifconf>(call.argument(2));
  const auto buffer = reinterpret_cast<supervisor::Address>(list.ifc_buf);
  unsigned size = 0;
  for (const NetworkInterface& one : interfaces_of(own)) {
    if (buffer != 0 && static_cast<int>(size + sizeof(ifreq)) > list.ifc_len) break;
    ifreq item{};
    one.name.copy(item.ifr_name, IFNAMSIZ - 1);
    put_interface_address(item, one.ip);
    if (buffer != 0) call.thread().write(buffer + size, item);
    size += unsigned{sizeof item};
  }
  list.ifc_len = static_cast<int>(size);
  call.thread().write(call.argument(2), list);
  return 0;
}

}  // namespace

std::vector<std::string> answer_netlink(supervisor::Call& call, std::string_view requests, Ip own) {
  std::vector<std::string> replies;
  for (nlmsghdr request{}; requests.size() > sizeof request;) {
    std::memcpy(&request, requests.data(), sizeof request);
    const int type = request.nlmsg_type;
    if (request.nlmsg_len < sizeof request) break;
    ifinfomsg link{};
    requests.copy(reinterpret_cast<char*>(&link), sizeof link, sizeof request);
    requests.remove_prefix(std::min<std::size_t>(NLMSG_ALIGN(request.nlmsg_len), requests.size()));
    const bool is_dump = (request.nlmsg_flags & NLM_F_DUMP) != 0;
    const bool is_known =
        type == RTM_GETLINK || (is_dump && (type == RTM_GETADDR || type == RTM_GETROUTE));
    if (!is_known)
      call.report_refusal("sends a netlink request of type " + std::to_string(type) +
                          ", which is refused");
    std::string items;
    for (const NetworkInterface& one : interfaces_of(own)) {
      if (is_known && (is_dump || link.ifi_index == one.index))
        items += netlink_dump(request, link.ifi_family, one);
    }
    if (!items.empty()) replies.push_back(items);
    if (is_known && is_dump) {
      replies.push_back(netlink_message(request, NLMSG_DONE, bytes_of(0)));
    } else if (items.empty()) {
      const nlmsgerr error{is_known ? -ENODEV : -EOPNOTSUPP, request};
      replies.push_back(netlink_message(request, NLMSG_ERROR, bytes_of(error)));
    }
  }
  return replies;
}

long answer_interface_request(supervisor::Call& call, Ip own) {
  const auto kind = static_cast<unsigned>(call.argument(1));
  if (kind == SIOCGIFCONF) return list_interfaces(call, own);
  auto request = call.thread().read<ifreq>(call.argument(2));
  for (const NetworkInterface& one : interfaces_of(own)) {
    if (kind == SIOCGIFNAME ? request.ifr_ifindex != one.index
                            : std::strncmp(request.ifr_name, one.name.c_str(), IFNAMSIZ) != 0)
      continue;
    switch (kind) {
      case SIOCGIFNAME: std::memcpy(request.ifr_name, one.name.c_str(), one.name.size() + 1); break;
      case SIOCGIFINDEX: request.ifr_ifindex = one.index; break;
      case SIOCGIFFLAGS: request.ifr_flags = static_cast<short>(one.flags); break;
      case SIOCGIFMTU: request.ifr_mtu = one.mtu; break;
      case SIOCGIFMETRIC: request.ifr_metric = 0; break;
      case SIOCGIFTXQLEN: request.ifr_qlen = 1000; break;
      case SIOCGIFADDR:
      case SIOCGIFDSTADDR: put_interface_address(request, one.ip); break;
      case SIOCGIFBRDADDR: put_interface_address(request, one.broadcast); break;
      case SIOCGIFNETMASK: put_interface_address(request, Hosts::netmask); break;
      case SIOCGIFHWADDR:
        request.ifr_hwaddr = {one.type, {}};
        one.hardware.copy(request.ifr_hwaddr.sa_data, one.hardware.size());
        break;
      default: return -EOPNOTSUPP;
    }
    call.thread().write(call.argument(2), request);
    return 0;
  }
  return -ENODEV;
}

}  // namespace lockstep::sim::programs

#endif
