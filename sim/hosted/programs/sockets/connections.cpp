// The calls that create, name, connect and shut down sockets.
#include "sim/hosted/programs/sockets/socket_relay.hpp"
#ifdef __x86_64__

#include <linux/netlink.h>
#include <netinet/in.h>
#include <sys/syscall.h>

#include <cerrno>
#include <cstring>

#include "sim/hosted/programs/sockets/interfaces.hpp"

namespace lockstep::sim::programs {
namespace {

constexpr int descriptor_flags = SOCK_NONBLOCK | SOCK_CLOEXEC;
constexpr int multipath_tcp = 262;  // programs try it first, and fall back
constexpr std::size_t shortest_ip6_address = offsetof(sockaddr_in6, sin6_scope_id);

long open_local_socket(supervisor::Call& call, int flags) {
  return call.attempt_as(SYS_socket,
                         {AF_UNIX, static_cast<supervisor::Address>(SOCK_STREAM | flags), 0});
}

// Returns 0 or an errno.
int refusal_of_socket(int family, int type, int protocol) {
  if (family == AF_NETLINK) return protocol == NETLINK_ROUTE ? 0 : EPROTONOSUPPORT;
  if (family != AF_INET && family != AF_INET6) return EAFNOSUPPORT;
  if (type != SOCK_STREAM && type != SOCK_DGRAM) return type == SOCK_RAW ? EPERM : ESOCKTNOSUPPORT;
  const int usual = type == SOCK_STREAM ? IPPROTO_TCP : IPPROTO_UDP;
  return protocol == 0 || protocol == usual ? 0 : EPROTONOSUPPORT;
}

}  // namespace

bool SocketRelay::create(Call& call) {
  const int family = call.int_argument(0), protocol = call.int_argument(2);
  const int flags = call.int_argument(1) & descriptor_flags, type = call.int_argument(1) - flags;
  if (family == AF_UNIX) return false;
  if (call.number() == SYS_socketpair) {
    call.answer(-EOPNOTSUPP);
  } else if (const int error = refusal_of_socket(family, type, protocol)) {
    // Tools such as ss then read the tables in /proc/net.
    const bool asks_for_sockets = family == AF_NETLINK && protocol == NETLINK_SOCK_DIAG;
    if (protocol != multipath_tcp && !asks_for_sockets)
      call.report_refusal("asks for a socket of family " + std::to_string(family) + ", type " +
                          std::to_string(type) + " and protocol " + std::to_string(protocol) +
                          ", which is refused");
    call.answer(-error);
  } else {
    const long descriptor = open_local_socket(call, flags);
    if (descriptor >= 0) {
      Entry entry{family, family == AF_NETLINK && type == SOCK_STREAM ? SOCK_RAW : type};
      entry.id =
          transport_.open(entry.is_tcp() ? Transport::Protocol::tcp : Transport::Protocol::udp);
      adopt(call, static_cast<int>(descriptor), std::move(entry));
    }
    call.answer(descriptor);
  }
  return true;
}

int SocketRelay::read_address(Call& call, const Entry& entry, Address from, std::size_t size,
                              SocketAddress& address, bool is_own) {
  if (size < sizeof(sockaddr_in) || size > sizeof(sockaddr_storage)) return -EINVAL;
  const int unreachable = is_own ? -EADDRNOTAVAIL : -ENETUNREACH;
  const bool only_ip6 = entry.int_option(IPPROTO_IPV6, IPV6_V6ONLY) != 0;
  auto ip4 = call.thread().read<sockaddr_in>(from);
  address.port = ntohs(ip4.sin_port);
  if (entry.family == AF_INET6 && (ip4.sin_family != AF_INET || is_own || entry.is_tcp())) {
    if (size < shortest_ip6_address) return -EINVAL;
    if (ip4.sin_family != AF_INET6) return -EAFNOSUPPORT;
    const auto ip6 = call.thread().read<in6_addr>(from + offsetof(sockaddr_in6, sin6_addr));
    if (IN6_IS_ADDR_LOOPBACK(&ip6) || IN6_IS_ADDR_UNSPECIFIED(&ip6)) {
      address.ip = IN6_IS_ADDR_LOOPBACK(&ip6) ? loopback_ip6 : only_ip6 ? any_ip6 : any_ip_of_both;
      return 0;
    }
    if (!IN6_IS_ADDR_V4MAPPED(&ip6)) {
      call.report("uses an IPv6 address other than ::1, which is unreachable");
      return unreachable;
    }
    ip4.sin_addr.s_addr = ip6.s6_addr32[3];
  } else if (ip4.sin_family != AF_INET && !(is_own && ip4.sin_family == AF_UNSPEC)) {
    return -EAFNOSUPPORT;
  }
  if (only_ip6) return is_own ? -EINVAL : unreachable;
  address.ip = ntohl(ip4.sin_addr.s_addr);
  if (address.ip == any_ip) return 0;
  if (address.ip <= any_ip_of_both) return unreachable;
  const bool only_asks_route = call.number() == SYS_connect && !entry.is_tcp();
  if (!is_own && !only_asks_route && !hosts_.route(self_, address))
    call.report("cannot reach " + ip_text(address.ip) + ", which is outside the simulation");
  return 0;
}

void SocketRelay::give_address(Call& call, const Entry& entry, Address to, Address size_at,
                               SocketAddress address) {
  if (entry.family == AF_NETLINK)
    return give_sized(call, to, size_at, bytes_of(sockaddr_nl{AF_NETLINK, 0, address.ip, 0}));
  const in_addr ip4{htonl(address.ip)};
  if (entry.family == AF_INET)
    return give_sized(call, to, size_at,
                      bytes_of(sockaddr_in{AF_INET, htons(address.port), ip4, {}}));
  const sockaddr_in6 ip6{AF_INET6, htons(address.port), 0, ip6_of(address.ip), 0};
  give_sized(call, to, size_at, bytes_of(ip6));
}

long SocketRelay::give_name(Call& call, const Entry& entry) {
  const SocketStatus status = transport_.status(entry.id);
  const bool is_own = call.number() == SYS_getsockname;
  SocketAddress address = is_own ? status.local : status.peer;
  if (entry.family == AF_NETLINK) {
    address.ip = is_own ? netlink_port : 0;
  } else if (!is_own && status.state != State::connected) {
    return -ENOTCONN;
  }
  give_address(call, entry, call.argument(1), call.argument(2), address);
  return 0;
}

long SocketRelay::bind(Call& call, Entry& entry) {
  if (entry.family == AF_NETLINK) return 0;
  notice_closes();
  SocketAddress address;
  const int error = read_address(call, entry, call.argument(1),
                                 static_cast<socklen_t>(call.argument(2)), address, true);
  return error != 0 ? error : transport_.bind(entry.id, address);
}

// The transport would choose IPv4. If no port is left, the call that follows says so.
void SocketRelay::bind_implicitly(const Entry& entry) {
  if (entry.family != AF_INET6 || transport_.status(entry.id).local.port != 0) return;
  transport_.bind(entry.id,
                  {entry.int_option(IPPROTO_IPV6, IPV6_V6ONLY) ? any_ip6 : any_ip_of_both});
}

bool SocketRelay::attach(Call& call, const Entry& entry) {
  if (readiness_.attach(entry.id, near_end(call, call.int_argument(0)))) return true;
  call.report("uses a socket again after its connection has ended, which fails");
  return false;
}

long SocketRelay::listen(Call& call, Entry& entry) {
  if (!entry.is_tcp()) return -EOPNOTSUPP;
  notice_closes();
  bind_implicitly(entry);
  if (const int error = transport_.listen(entry.id, call.int_argument(1))) return error;
  if (attach(call, entry)) return 0;
  transport_.disconnect(entry.id);
  return -EINVAL;
}

long SocketRelay::begin_connect(Call& call, Entry& entry) {
  SocketAddress to;
  if (const int error =
          read_address(call, entry, call.argument(1), static_cast<socklen_t>(call.argument(2)), to))
    return error;
  if (!entry.is_tcp()) return transport_.connect(entry.id, to);
  notice_closes();
  if (const int error = transport_.connect(entry.id, to)) return error;
  if (!attach(call, entry)) {
    transport_.disconnect(entry.id);
    return -ECONNABORTED;
  }
  entry.is_connecting = true;
  entry.connect_blocks = call.file(call.int_argument(0))->blocks();
  show(entry, near_end(call, call.int_argument(0)));
  transport_.exchange_locally();
  return -EINPROGRESS;
}

void SocketRelay::connect(Call& call, Entry& entry) {
  if (entry.family == AF_NETLINK) return call.answer(0);
  if (call.int_argument(2) < int{sizeof(sa_family_t)}) return call.answer(-EINVAL);
  if (call.thread().read<sa_family_t>(call.argument(1)) == AF_UNSPEC) {
    transport_.disconnect(entry.id);
    entry.is_connecting = false;
    return call.answer(0);
  }
  const bool begins = !entry.is_connecting;
  if (begins) {
    const long result = begin_connect(call, entry);
    if (result != -EINPROGRESS || !entry.connect_blocks) return call.answer(result);
  }
  const State state = transport_.status(entry.id).state;
  if (state == State::connecting) {
    if (!wait(call, entry.send_timeout))
      call.answer(begins || call.is_retry() ? -EINPROGRESS : -EALREADY);
    return;
  }
  entry.is_connecting = false;
  if (state == State::connected) return call.answer(0);
  const int error = transport_.take_error(entry.id);
  transport_.disconnect(entry.id);
  call.answer(error != 0 ? -error : -ECONNABORTED);
}

void SocketRelay::accept(Call& call, Entry& entry) {
  const int flags = call.number() == SYS_accept4 ? call.int_argument(3) : 0;
  if (!entry.is_tcp()) return call.answer(-EOPNOTSUPP);
  const SocketStatus status = transport_.status(entry.id);
  if (status.state != State::listening || (flags & ~descriptor_flags) != 0)
    return call.answer(-EINVAL);
  if (!status.readable) {
    if (!wait(call, entry.receive_timeout)) call.answer(-EAGAIN);
    return;
  }
  const long descriptor = open_local_socket(call, flags);
  if (descriptor < 0) return call.answer(descriptor);
  Entry accepted = entry;
  const SocketId id = accepted.id = *transport_.accept(entry.id);
  adopt(call, static_cast<int>(descriptor), std::move(accepted));
  give_address(call, entry, call.argument(1), call.argument(2), transport_.status(id).peer);
  call.answer(descriptor);
}

long SocketRelay::shutdown(Call& call, Entry& entry) {
  const int how = call.int_argument(1);
  if (how < SHUT_RD || how > SHUT_RDWR) return -EINVAL;
  if (how != SHUT_WR && transport_.status(entry.id).state == State::listening) {
    readiness_.show(entry.id, {.read_shut = true, .write_shut = true});
    wake();
  }
  return transport_.shutdown(entry.id, how != SHUT_WR, how != SHUT_RD);
}

}  // namespace lockstep::sim::programs

#endif
