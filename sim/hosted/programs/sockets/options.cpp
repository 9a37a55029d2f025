// Socket options and ioctls. An option that cannot affect the simulated network is only stored.
#include "sim/hosted/programs/sockets/socket_relay.hpp"
#ifdef __x86_64__

#include <linux/sockios.h>
#include <netinet/tcp.h>
#include <sys/ioctl.h>

#include <algorithm>
#include <cerrno>
#include <cstring>

#include "sim/hosted/programs/sockets/interfaces.hpp"

namespace lockstep::sim::programs {
namespace {

constexpr std::size_t largest_option = 256;
constexpr int least_buffer = 2304, greatest_buffer = 212992;  // before Linux doubles them
constexpr int original_destination = 80;                      // of netfilter

constexpr long option_key(int level, int name) {
  return long{level} << 32 | static_cast<unsigned>(name);
}

template <class T>
T option_value(const std::string& bytes) {
  T value{};
  std::memcpy(&value, bytes.data(), std::min(sizeof value, bytes.size()));
  return value;
}

bool has_option_level(int family, int type, int level) {
  if (level == SOL_SOCKET) return true;
  if (family == AF_NETLINK) return level == SOL_NETLINK;
  // UDP's own options join and split datagrams. Programs do without them on older kernels.
  return level == IPPROTO_IP || (level == IPPROTO_IPV6 && family == AF_INET6) ||
         (level == IPPROTO_TCP && type == SOCK_STREAM);
}

Duration socket_timeout_of(timeval time) {
  constexpr long century = 3'155'760'000;
  if (time.tv_sec < 0) return nanoseconds(1);
  return seconds(std::min(time.tv_sec, century)) + microseconds(time.tv_usec);
}

std::size_t buffer_size_of(int asked) {
  return 2 * static_cast<std::size_t>(std::clamp(asked, least_buffer, greatest_buffer));
}

std::string tcp_info_of(const SocketStatus& status) {
  using State = SocketStatus::State;
  tcp_info info{};
  info.tcpi_state = status.state == State::listening    ? TCP_LISTEN
                    : status.state == State::connecting ? TCP_SYN_SENT
                    : status.state != State::connected  ? TCP_CLOSE
                    : status.read_shut                  ? TCP_CLOSE_WAIT
                    : status.write_shut                 ? TCP_FIN_WAIT2
                                                        : TCP_ESTABLISHED;
  info.tcpi_snd_mss = info.tcpi_rcv_mss = 1460;
  return bytes_of(info);
}

}  // namespace

int SocketRelay::Entry::int_option(int level, int name) const {
  const auto found = options.find({level, name});
  return found == options.end() ? 0 : option_value<int>(found->second);
}

long SocketRelay::set_option(Call& call, Entry& entry) {
  const int level = call.int_argument(1), name = call.int_argument(2), size = call.int_argument(4);
  if (!has_option_level(entry.family, entry.type, level)) return -ENOPROTOOPT;
  if (size < (level == SOL_SOCKET && name != SO_BINDTODEVICE ? 4 : 0)) return -EINVAL;
  std::string bytes(std::min(static_cast<std::size_t>(size), largest_option), '\0');
  if (!bytes.empty()) call.thread().read_bytes(call.argument(3), bytes.data(), bytes.size());
  const int value = option_value<int>(bytes);
  SocketOptions& options = transport_.options(entry.id);
  switch (option_key(level, name)) {
    case option_key(SOL_SOCKET, SO_REUSEADDR): options.reuse_address = value != 0; break;
    case option_key(SOL_SOCKET, SO_REUSEPORT): options.reuse_port = value != 0; break;
    case option_key(SOL_SOCKET, SO_KEEPALIVE): options.keep_alive = value != 0; break;
    case option_key(SOL_SOCKET, SO_SNDBUF): options.send_buffer = buffer_size_of(value); break;
    case option_key(SOL_SOCKET, SO_RCVBUF): options.receive_buffer = buffer_size_of(value); break;
    case option_key(SOL_SOCKET, SO_LINGER):
      if (bytes.size() < sizeof(linger)) return -EINVAL;
      options.resets_on_close = value != 0 && option_value<linger>(bytes).l_linger == 0;
      break;
    case option_key(SOL_SOCKET, SO_RCVTIMEO):
    case option_key(SOL_SOCKET, SO_SNDTIMEO): {
      const auto time = option_value<timeval>(bytes);
      if (bytes.size() < sizeof time) return -EINVAL;
      if (time.tv_usec < 0 || time.tv_usec >= 1'000'000) return -EDOM;
      (name == SO_RCVTIMEO ? entry.receive_timeout : entry.send_timeout) = socket_timeout_of(time);
      break;
    }
    case option_key(IPPROTO_TCP, TCP_KEEPIDLE):
    case option_key(IPPROTO_TCP, TCP_KEEPINTVL):
      if (value < 1 || value > 32767) return -EINVAL;
      (name == TCP_KEEPIDLE ? options.keep_idle : options.keep_interval) = seconds(value);
      break;
    case option_key(IPPROTO_TCP, TCP_KEEPCNT):
      if (value < 1 || value > 127) return -EINVAL;
      options.keep_count = value;
      break;
    case option_key(IPPROTO_TCP, TCP_USER_TIMEOUT):
      if (value < 0) return -EINVAL;
      options.user_timeout = milliseconds(value);
      break;
    case option_key(SOL_SOCKET, SO_RCVLOWAT):
      if (value > 1) call.report("sets SO_RCVLOWAT, which has no effect");
      break;
    case option_key(IPPROTO_IP, IP_ADD_MEMBERSHIP):
    case option_key(IPPROTO_IP, MCAST_JOIN_GROUP):
    case option_key(IPPROTO_IPV6, IPV6_JOIN_GROUP):
    case option_key(IPPROTO_IPV6, MCAST_JOIN_GROUP):
      call.report("joins a multicast group, from which nothing arrives");
      break;
    // The kernel would have to change the bytes, or to report on them. Programs fall back.
    case option_key(IPPROTO_TCP, TCP_ULP): return -ENOENT;
    case option_key(IPPROTO_TCP, TCP_INQ):
    case option_key(SOL_SOCKET, SO_ZEROCOPY):
    case option_key(SOL_SOCKET, SO_TIMESTAMPING):
    case option_key(SOL_SOCKET, SO_PEEK_OFF):
    case option_key(SOL_SOCKET, SO_ATTACH_FILTER):
    case option_key(SOL_SOCKET, SO_TYPE):
    case option_key(SOL_SOCKET, SO_ERROR): return -ENOPROTOOPT;
    case option_key(IPPROTO_TCP, TCP_NODELAY): bytes = bytes_of(int{value != 0}); break;
  }
  entry.options[{level, name}] = std::move(bytes);
  return 0;
}

std::optional<int> SocketRelay::computed_option(Entry& entry, int level, int name) {
  const SocketOptions& options = transport_.options(entry.id);
  const auto in_seconds = [](Duration time) {
    return static_cast<int>(time.ns() / seconds(1).ns());
  };
  switch (option_key(level, name)) {
    case option_key(SOL_SOCKET, SO_ERROR): return transport_.take_error(entry.id);
    case option_key(SOL_SOCKET, SO_TYPE): return entry.type;
    case option_key(SOL_SOCKET, SO_DOMAIN): return entry.family;
    case option_key(SOL_SOCKET, SO_PROTOCOL):
      return entry.family == AF_NETLINK ? 0 : entry.is_tcp() ? int{IPPROTO_TCP} : int{IPPROTO_UDP};
    case option_key(SOL_SOCKET, SO_ACCEPTCONN):
      return transport_.status(entry.id).state == State::listening;
    case option_key(SOL_SOCKET, SO_REUSEADDR): return options.reuse_address;
    case option_key(SOL_SOCKET, SO_REUSEPORT): return options.reuse_port;
    case option_key(SOL_SOCKET, SO_KEEPALIVE): return options.keep_alive;
    case option_key(SOL_SOCKET, SO_SNDBUF): return static_cast<int>(options.send_buffer);
    case option_key(SOL_SOCKET, SO_RCVBUF): return static_cast<int>(options.receive_buffer);
    case option_key(SOL_SOCKET, SO_RCVLOWAT):
    case option_key(SOL_SOCKET, SO_SNDLOWAT): return 1;
    case option_key(IPPROTO_TCP, TCP_KEEPIDLE): return in_seconds(options.keep_idle);
    case option_key(IPPROTO_TCP, TCP_KEEPINTVL): return in_seconds(options.keep_interval);
    case option_key(IPPROTO_TCP, TCP_KEEPCNT): return options.keep_count;
    case option_key(IPPROTO_TCP, TCP_MAXSEG): return 1460;
    case option_key(IPPROTO_IP, IP_MTU):
    case option_key(IPPROTO_IPV6, IPV6_MTU): return ethernet_mtu;
    default: return std::nullopt;
  }
}

long SocketRelay::get_option(Call& call, Entry& entry) {
  const int level = call.int_argument(1), name = call.int_argument(2);
  if (!has_option_level(entry.family, entry.type, level)) return -EOPNOTSUPP;
  const int room = call.thread().read<int>(call.argument(4));
  if (room < 0) return -EINVAL;
  std::string bytes = bytes_of(0);
  switch (option_key(level, name)) {
    case option_key(SOL_SOCKET, SO_LINGER): bytes = bytes_of(linger{}); break;
    case option_key(SOL_SOCKET, SO_RCVTIMEO):
    case option_key(SOL_SOCKET, SO_SNDTIMEO): bytes = bytes_of(timeval{}); break;
    case option_key(SOL_SOCKET, SO_PEERCRED): bytes = bytes_of(ucred{0, ~0U, ~0U}); break;
    case option_key(SOL_SOCKET, SO_BINDTODEVICE):
    case option_key(IPPROTO_IP, IP_OPTIONS): bytes.clear(); break;
    case option_key(IPPROTO_IP, IP_TTL):
    case option_key(IPPROTO_IPV6, IPV6_UNICAST_HOPS): bytes = bytes_of(64); break;
    case option_key(IPPROTO_TCP, TCP_CONGESTION): bytes.assign("reno", 5); break;
    case option_key(IPPROTO_TCP, TCP_INFO): bytes = tcp_info_of(transport_.status(entry.id)); break;
    case option_key(SOL_SOCKET, SO_PEERSEC):
    case option_key(IPPROTO_IP, original_destination):
    case option_key(IPPROTO_IPV6, original_destination): return -ENOPROTOOPT;
  }
  if (const std::optional<int> value = computed_option(entry, level, name)) {
    bytes = bytes_of(*value);
  } else if (const auto stored = entry.options.find({level, name}); stored != entry.options.end()) {
    bytes = stored->second;
  }
  bytes.resize(std::min(bytes.size(), static_cast<std::size_t>(room)));
  give_sized(call, call.argument(3), call.argument(4), bytes);
  return 0;
}

bool SocketRelay::control(Call& call) {
  const auto request = static_cast<unsigned>(call.argument(1));
  // Any socket would answer these with the real interfaces.
  if (request >= SIOCADDRT && request <= SIOCDEVPRIVATE + 15 && request != SIOCOUTQNSD) {
    call.answer(answer_interface_request(call, hosts_.ip_of(self_)));
    return true;
  }
  if (request != FIONREAD && request != SIOCOUTQ && request != SIOCOUTQNSD && request != SIOCATMARK)
    return false;
  const Entry* const entry = find(call, call.int_argument(0));
  if (entry == nullptr) return false;
  const SocketStatus status = transport_.status(entry->id);
  const std::size_t count = request == FIONREAD     ? status.unread
                            : request == SIOCATMARK ? 0
                                                    : status.unsent;
  call.thread().write(call.argument(2), static_cast<int>(count));
  call.answer(status.state == State::listening ? -EINVAL : 0);
  return true;
}

}  // namespace lockstep::sim::programs

#endif
