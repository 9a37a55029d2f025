// The calls that move bytes and datagrams between a program's memory and the transport.
#include "sim/hosted/programs/sockets/socket_relay.hpp"
#ifdef __x86_64__

#include <signal.h>
#include <sys/syscall.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <climits>

#include "sim/hosted/programs/sockets/interfaces.hpp"

namespace lockstep::sim::programs {
namespace {

constexpr std::size_t largest_packet = 65535;

supervisor::Address address_in_program(const void* pointer) {
  return reinterpret_cast<supervisor::Address>(pointer);
}

}  // namespace

// The buffers of a call, in the program's memory.
struct SocketRelay::Message {
  std::vector<iovec> parts = {};
  Address name = 0, name_size_at = 0;
  std::size_t name_size = 0;
  Address header = 0, control = 0;  // of a msghdr
  std::size_t control_size = 0;
  bool is_valid = true;

  void read_parts(Call& call, Address from, std::size_t count) {
    is_valid = count <= IOV_MAX;
    parts.resize(is_valid ? count : 0);
    if (!parts.empty()) call.thread().read_bytes(from, parts.data(), count * sizeof(iovec));
  }

  [[nodiscard]] std::size_t size() const {
    std::size_t sum = 0;
    for (const iovec& part : parts) sum += std::min<std::size_t>(part.iov_len, INT_MAX);
    return sum;
  }

  // `move` is process_vm_readv or process_vm_writev.
  void copy(Call& call, decltype(process_vm_readv) move, std::size_t skip, iovec ours) const {
    if (ours.iov_len == 0) return;
    std::vector<iovec> rest;
    for (const iovec& part : parts) {
      const std::size_t skipped = std::min(skip, part.iov_len);
      skip -= skipped;
      rest.push_back({static_cast<char*>(part.iov_base) + skipped, part.iov_len - skipped});
    }
    const ssize_t count = move(call.thread().id, &ours, 1, rest.data(), rest.size(), 0);
    if (count != static_cast<ssize_t>(ours.iov_len)) throw supervisor::BadAddress();
  }

  [[nodiscard]] std::string gather(Call& call, std::size_t skip, std::size_t most) const {
    std::string bytes(std::min(size() - skip, most), '\0');
    copy(call, process_vm_readv, skip, {bytes.data(), bytes.size()});
    return bytes;
  }

  void scatter(Call& call, std::size_t skip, std::string_view bytes) const {
    copy(call, process_vm_writev, skip, {const_cast<char*>(bytes.data()), bytes.size()});
  }
};

SocketRelay::Message SocketRelay::read_message(Call& call, Address header) {
  const auto given = call.thread().read<msghdr>(header);
  Message message{.name = address_in_program(given.msg_name),
                  .name_size_at = header + offsetof(msghdr, msg_namelen),
                  .name_size = given.msg_namelen,
                  .header = header,
                  .control = address_in_program(given.msg_control),
                  .control_size = given.msg_controllen};
  message.read_parts(call, address_in_program(given.msg_iov), given.msg_iovlen);
  return message;
}

bool SocketRelay::transfer(Call& call, Entry& entry, bool sends) {
  const long number = call.number();
  Message message;
  int flags = 0;
  if (number == SYS_sendmsg || number == SYS_recvmsg) {
    message = read_message(call, call.argument(1));
    flags = call.int_argument(2);
  } else if (number == SYS_read || number == SYS_write || number == SYS_sendto ||
             number == SYS_recvfrom) {
    message.parts = {{reinterpret_cast<void*>(call.argument(1)), call.argument(2)}};
  } else {
    const bool has_offset = number == SYS_preadv2 || number == SYS_pwritev2;
    if (has_offset && call.argument(3) != ~Address{0}) return false;  // the kernel says ESPIPE
    if (has_offset && (call.argument(5) & RWF_NOWAIT) != 0) flags = MSG_DONTWAIT;
    message.read_parts(call, call.argument(1), call.argument(2));
  }
  if (number == SYS_sendto || number == SYS_recvfrom) {
    flags = call.int_argument(3);
    message.name = call.argument(4);
    message.name_size_at = call.argument(5);
    message.name_size = static_cast<socklen_t>(call.argument(5));
  }
  if (number == SYS_read && message.size() == 0) {
    call.answer(0);
    return true;
  }

  // A blocking call on a stream goes on until it has moved everything.
  const auto earlier = blocked_.find(call.thread().id);
  std::size_t done = earlier != blocked_.end() ? earlier->second.done : 0;
  const bool wants_all =
      entry.is_tcp() && (sends || (flags & (MSG_WAITALL | MSG_PEEK)) == MSG_WAITALL);
  long result = 0;
  do {
    // The next call gets the error.
    if (done > 0 && transport_.status(entry.id).error != 0) break;
    result = sends ? send(call, entry, message, flags, done)
                   : receive(call, entry, message, flags, done);
    if (result > 0) done += static_cast<std::size_t>(result);
    transport_.exchange_locally();
  } while (wants_all && result > 0 && done < message.size());
  if (result == -EAGAIN && (flags & MSG_ERRQUEUE) == 0 &&
      wait(call, sends ? entry.send_timeout : entry.receive_timeout, flags, done))
    return true;
  if (done == 0 && result == -EPIPE && sends && entry.is_tcp() && (flags & MSG_NOSIGNAL) == 0)
    call.raise(SIGPIPE);
  call.answer(done > 0 ? static_cast<long>(done) : result);
  return true;
}

// Only the first message is waited for, as with MSG_WAITFORONE.
void SocketRelay::transfer_many(Call& call, Entry& entry, bool sends) {
  const int flags = call.int_argument(3);
  const long most = std::min<long>(static_cast<unsigned>(call.argument(2)), IOV_MAX);
  long count = 0, result = 0;
  for (Address header = call.argument(1); count < most; header += sizeof(mmsghdr)) {
    if (count > 0 && transport_.status(entry.id).error != 0) break;
    const Message message = read_message(call, header);
    result = sends ? send(call, entry, message, flags, 0) : receive(call, entry, message, flags, 0);
    if (result < 0) break;
    call.thread().write(header + offsetof(mmsghdr, msg_len), static_cast<unsigned>(result));
    ++count;
    if (entry.is_tcp() && static_cast<std::size_t>(result) < message.size()) break;
  }
  if (count > 0 || result != -EAGAIN || (flags & MSG_ERRQUEUE) != 0 ||
      !wait(call, sends ? entry.send_timeout : entry.receive_timeout, flags))
    call.answer(count > 0 ? count : result);
}

void SocketRelay::send_file(Call& call, Entry& entry) {
  const supervisor::OpenFile* const source = call.file(call.int_argument(1));
  if (source == nullptr) return call.answer(-EBADF);
  if (!entry.is_tcp() || !S_ISREG(source->status.st_mode)) return call.answer(-EINVAL);
  const int file = source->copy.get();
  const Address offset_at = call.argument(2);
  const off_t offset =
      offset_at != 0 ? call.thread().read<off_t>(offset_at) : lseek(file, 0, SEEK_CUR);
  const SocketStatus status = transport_.status(entry.id);
  const std::size_t buffer = transport_.options(entry.id).send_buffer;
  const std::size_t room = std::max<std::size_t>(buffer - std::min(buffer, status.unsent), 1);
  std::string bytes(std::min<std::size_t>(call.argument(3), room), '\0');
  const ssize_t count = pread(file, bytes.data(), bytes.size(), offset);
  if (count <= 0) return call.answer(count < 0 ? -errno : 0);
  bytes.resize(static_cast<std::size_t>(count));
  const long result =
      status.state == State::connecting ? -EAGAIN : transport_.send(entry.id, bytes);
  if (result == -EAGAIN && wait(call, entry.send_timeout)) return;
  if (result == -EPIPE) call.raise(SIGPIPE);
  if (result > 0 && offset_at == 0) lseek(file, offset + result, SEEK_SET);
  if (result > 0) call.thread().write(offset_at, offset + result);
  call.answer(result);
}

long SocketRelay::send(Call& call, Entry& entry, const Message& message, int flags,
                       std::size_t done) {
  if (!message.is_valid) return message.header != 0 ? -EMSGSIZE : -EINVAL;
  if ((flags & (MSG_OOB | MSG_FASTOPEN)) != 0) {
    call.report("sends with MSG_OOB or MSG_FASTOPEN, which fails with EOPNOTSUPP");
    return -EOPNOTSUPP;
  }
  if (entry.is_tcp()) {
    const SocketStatus status = transport_.status(entry.id);
    if (status.state == State::connecting) return -EAGAIN;
    const std::size_t buffer = transport_.options(entry.id).send_buffer;
    const std::size_t room = std::max<std::size_t>(buffer - std::min(buffer, status.unsent), 1);
    return transport_.send(entry.id, message.gather(call, done, room));
  }
  std::string bytes = message.gather(call, 0, largest_packet);
  const auto size = static_cast<long>(bytes.size());
  if (entry.family == AF_NETLINK) {
    for (std::string& reply : answer_netlink(call, bytes, hosts_.ip_of(self_)))
      entry.netlink_replies.push_back(std::move(reply));
    return size;
  }
  if ((flags & MSG_MORE) != 0) call.report("sends a datagram with MSG_MORE, which has no effect");
  std::optional<SocketAddress> to;
  if (message.name != 0) {
    if (const int error = read_address(call, entry, message.name, message.name_size, to.emplace()))
      return error;
  }
  if (is_loopback(to.value_or(transport_.status(entry.id).peer).ip)) notice_closes();
  bind_implicitly(entry);
  const int error = transport_.send_datagram(entry.id, to, std::move(bytes));
  return error != 0 ? error : size;
}

long SocketRelay::receive(Call& call, Entry& entry, const Message& message, int flags,
                          std::size_t done) {
  if (!message.is_valid) return message.header != 0 ? -EMSGSIZE : -EINVAL;
  if ((flags & MSG_ERRQUEUE) != 0) return -EAGAIN;
  const bool peeks = (flags & MSG_PEEK) != 0;
  if (entry.is_tcp()) {
    if ((flags & MSG_OOB) != 0) return -EINVAL;
    std::string bytes;
    const long result = transport_.receive(entry.id, bytes, message.size() - done, peeks);
    if (result < 0) return result;
    if ((flags & MSG_TRUNC) == 0) message.scatter(call, done, bytes);
    if (message.name != 0) call.thread().write(message.name_size_at, socklen_t{0});
    give_control(call, entry, message, any_ip, 0);
    return result;
  }
  std::optional<Datagram> datagram;
  if (entry.netlink_replies.empty()) {
    if (const int error = transport_.take_error(entry.id)) return -error;
    datagram = transport_.receive_datagram(entry.id, peeks);
    if (!datagram) return transport_.status(entry.id).read_shut ? 0 : -EAGAIN;
  } else {
    datagram = {{}, {}, entry.netlink_replies.front()};
    if (!peeks) entry.netlink_replies.pop_front();
  }
  const std::string_view whole = datagram->bytes.view(), kept = whole.substr(0, message.size());
  message.scatter(call, 0, kept);
  give_address(call, entry, message.name, message.name_size_at, datagram->from);
  give_control(call, entry, message, datagram->to.ip, kept.size() < whole.size() ? MSG_TRUNC : 0);
  return static_cast<long>((flags & MSG_TRUNC) != 0 ? whole.size() : kept.size());
}

// The only control messages are those that tell to which address a datagram was sent.
void SocketRelay::give_control(Call& call, const Entry& entry, const Message& message, Ip to,
                               int flags) {
  if (message.header == 0) return;
  std::string control;
  const auto add = [&](int level, int type, const std::string& data) {
    std::string one = bytes_of(cmsghdr{CMSG_LEN(data.size()), level, type}) + data;
    one.resize(CMSG_SPACE(data.size()));
    if (control.size() + one.size() > message.control_size) return void(flags |= MSG_CTRUNC);
    control += one;
  };
  const int interface = is_loopback(to) ? loopback_interface : ethernet_interface;
  if (to != any_ip && entry.int_option(IPPROTO_IPV6, IPV6_RECVPKTINFO) != 0)
    add(IPPROTO_IPV6, IPV6_PKTINFO,
        bytes_of(in6_pktinfo{ip6_of(to), static_cast<unsigned>(interface)}));
  if (to > any_ip_of_both && entry.int_option(IPPROTO_IP, IP_PKTINFO) != 0)
    add(IPPROTO_IP, IP_PKTINFO, bytes_of(in_pktinfo{interface, {htonl(to)}, {htonl(to)}}));
  if (!control.empty()) call.thread().write_bytes(message.control, control.data(), control.size());
  const std::string tail = bytes_of(control.size()) + bytes_of(flags);
  call.thread().write_bytes(message.header + offsetof(msghdr, msg_controllen), tail.data(),
                            tail.size());
}

}  // namespace lockstep::sim::programs

#endif
