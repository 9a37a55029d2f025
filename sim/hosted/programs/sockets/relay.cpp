#include "sim/hosted/programs/sockets/relay.hpp"

#include <sys/syscall.h>

#include <cerrno>
#include <system_error>
#include <tuple>

#include "sim/hosted/programs/sockets/socket_relay.hpp"

namespace lockstep::sim::programs {

#ifdef __x86_64__
std::unique_ptr<Relay> Relay::make(Hosts& hosts, NodeId self, std::uint64_t seed) {
  return std::make_unique<SocketRelay>(hosts, self, seed);
}

SocketRelay::SocketRelay(Hosts& hosts, NodeId self, std::uint64_t seed)
    : hosts_(hosts),
      self_(self),
      transport_(hosts, self, seed),
      local_names_(readiness_.unique_name()) {}

void SocketRelay::advance(Instant now) {
  transport_.advance(now);
  show_changes();
}

void SocketRelay::deliver(NodeId from, const Packet& packet) {
  transport_.deliver(from, packet);
  show_changes();
}

void SocketRelay::program_ended() {
  notice_closes();
  blocked_.clear();
  take_wake();
}

std::vector<long> SocketRelay::calls() const {
  return {SYS_socket,     SYS_socketpair, SYS_bind,       SYS_listen,      SYS_connect,
          SYS_accept,     SYS_accept4,    SYS_shutdown,   SYS_getsockname, SYS_getpeername,
          SYS_setsockopt, SYS_getsockopt, SYS_ioctl,      SYS_read,        SYS_readv,
          SYS_preadv2,    SYS_recvfrom,   SYS_recvmsg,    SYS_recvmmsg,    SYS_write,
          SYS_writev,     SYS_pwritev2,   SYS_sendto,     SYS_sendmsg,     SYS_sendmmsg,
          SYS_sendfile,   SYS_splice,     SYS_poll,       SYS_ppoll,       SYS_select,
          SYS_pselect6,   SYS_epoll_wait, SYS_epoll_pwait};
}

bool SocketRelay::handle(Call& call) {
  if (!call.is_retry()) blocked_.erase(call.thread().id);
  if (const auto blocked = blocked_.find(call.thread().id); blocked != blocked_.end()) {
    // Another thread may have closed the descriptor, and its number may name another file now.
    const Entry* const entry = find(call, call.int_argument(0));
    if (entry == nullptr || entry->id != blocked->second.socket) {
      call.answer(blocked->second.done > 0 ? static_cast<long>(blocked->second.done) : -EBADF);
      return true;
    }
  }
  // Within one host, a close takes effect at once.
  if (transport_.has_local_connections() && !call.is_retry()) notice_closes();
  switch (call.number()) {
    case SYS_poll:
    case SYS_ppoll:
    case SYS_select:
    case SYS_pselect6:
    case SYS_epoll_wait:
    case SYS_epoll_pwait: return false;
    case SYS_socket:
    case SYS_socketpair: return create(call);
    case SYS_ioctl: return control(call);
    case SYS_sendfile:
      if (find(call, call.int_argument(1)) == nullptr) break;
      call.answer(-EINVAL);
      return true;
    case SYS_splice:
      if (!find(call, call.int_argument(0)) && !find(call, call.int_argument(2))) return false;
      call.report("calls splice on a socket, which fails with EINVAL");
      call.answer(-EINVAL);
      return true;
  }
  Entry* const entry = find(call, call.int_argument(0));
  if (entry == nullptr) return local_names_.handle(call);
  const int near = near_end(call, call.int_argument(0));
  try {
    if (!dispatch(call, *entry)) return false;
  } catch (const supervisor::BadAddress&) {
    call.answer(-EFAULT);
  }
  transport_.exchange_locally();
  show(*entry, near);
  show_changes();
  return true;
}

bool SocketRelay::dispatch(Call& call, Entry& entry) {
  switch (call.number()) {
    case SYS_bind: call.answer(bind(call, entry)); break;
    case SYS_listen: call.answer(listen(call, entry)); break;
    case SYS_connect: connect(call, entry); break;
    case SYS_accept:
    case SYS_accept4: accept(call, entry); break;
    case SYS_shutdown: call.answer(shutdown(call, entry)); break;
    case SYS_getsockname:
    case SYS_getpeername: call.answer(give_name(call, entry)); break;
    case SYS_setsockopt: call.answer(set_option(call, entry)); break;
    case SYS_getsockopt: call.answer(get_option(call, entry)); break;
    case SYS_sendfile: send_file(call, entry); break;
    case SYS_sendmmsg:
    case SYS_recvmmsg: transfer_many(call, entry, call.number() == SYS_sendmmsg); break;
    case SYS_write:
    case SYS_writev:
    case SYS_pwritev2:
    case SYS_sendto:
    case SYS_sendmsg: return transfer(call, entry, true);
    default: return transfer(call, entry, false);
  }
  return true;
}

std::optional<SocketRelay::Offer> SocketRelay::offer(const supervisor::OpenFile& file,
                                                     std::size_t most) {
  const auto found = by_inode_.find(file.status.st_ino);
  if (found == by_inode_.end() || !found->second->is_tcp()) return std::nullopt;
  Entry& entry = *found->second;
  entry.is_offered = true;
  show_changes();
  const SocketStatus status = transport_.status(entry.id);
  Offer offer;
  if (status.state != State::connected || status.error != 0) return offer;
  const std::size_t buffer = transport_.options(entry.id).send_buffer;
  if (!status.write_shut) offer.room = buffer - std::min(buffer, status.unsent);
  if (!status.read_shut && status.unread <= most) offer.unread.emplace();
  if (offer.unread && status.unread > 0) transport_.receive(entry.id, *offer.unread, most, true);
  std::ignore = transport_.take_changed();  // looking counts as a change, which would never end
  return offer;
}

// An earlier use may have caused a reset. The written bytes are then lost, as if they had left
// before the reset arrived, and the next call gets the error.
void SocketRelay::use_offer(const supervisor::OpenFile& file, std::size_t read,
                            std::string_view written) {
  const Entry& entry = *by_inode_.at(file.status.st_ino);
  const SocketStatus status = transport_.status(entry.id);
  if (std::string bytes; read > 0 && status.unread > 0) transport_.receive(entry.id, bytes, read);
  if (!written.empty() && status.error == 0) transport_.send(entry.id, written);
  transport_.exchange_locally();
  show(entry, file.copy.get());
  show_changes();
}

SocketRelay::Entry* SocketRelay::find(Call& call, int descriptor) {
  if (entries_.empty()) return nullptr;
  const supervisor::OpenFile* const file = call.file(descriptor);
  if (file == nullptr || !S_ISSOCK(file->status.st_mode)) return nullptr;
  const auto found = by_inode_.find(file->status.st_ino);
  return found == by_inode_.end() ? nullptr : found->second;
}

int SocketRelay::near_end(Call& call, int descriptor) {
  const supervisor::OpenFile* const file = call.file(descriptor);
  if (file != nullptr && file->copy.get() >= 0) return file->copy.get();
  supervisor::throw_errno("cannot copy a program's socket with pidfd_getfd");
}

// Makes the program's new local socket stand for the entry's socket in the transport.
void SocketRelay::adopt(Call& call, int descriptor, Entry entry) {
  const int near = near_end(call, descriptor);
  const SocketId id = entry.id;
  entry.device = call.file(descriptor)->status.st_dev;
  entry.inode = call.file(descriptor)->status.st_ino;
  Entry& kept = entries_[id] = std::move(entry);
  by_inode_[kept.inode] = &kept;
  readiness_.add(id, near);
  if (!kept.is_tcp() || transport_.status(id).state != State::fresh) readiness_.attach(id, near);
  show(kept, near);
}

SocketStatus SocketRelay::status_to_show(const Entry& entry) const {
  SocketStatus status = transport_.status(entry.id);
  if (entry.family == AF_NETLINK) status.readable = !entry.netlink_replies.empty();
  // A hang-up is final, but a program may try a blocking connect() again.
  if (entry.is_connecting && entry.connect_blocks && status.state == State::ended)
    status.read_shut = status.write_shut = false;
  return status;
}

void SocketRelay::show(const Entry& entry, int near) {
  if (entry.is_offered) revise_offer(entry.inode);
  if (readiness_.show(entry.id, status_to_show(entry), near)) wake();
}

void SocketRelay::show_changes() {
  for (const SocketId id : transport_.take_changed()) show(entries_.at(id));
}

void SocketRelay::notice_closes() {
  if (!take_closing()) return;
  const std::vector<SocketId> closed = readiness_.take_closed();
  if (closed.empty()) return;
  for (const SocketId id : closed) {
    by_inode_.erase(entries_.at(id).inode);
    entries_.erase(id);
    transport_.close(id);
  }
  transport_.exchange_locally();
  show_changes();
}

bool SocketRelay::wait(Call& call, Duration timeout, int flags, std::size_t done) {
  std::optional<Instant> deadline;
  if (call.is_retry()) {
    deadline = call.deadline();
  } else if ((flags & MSG_DONTWAIT) != 0 || !call.file(call.int_argument(0))->blocks()) {
    return false;
  } else if (timeout > Duration()) {
    deadline = call.now() + timeout;
  }
  if (deadline && *deadline <= call.now()) return false;
  blocked_[call.thread().id] = {find(call, call.int_argument(0))->id, done};
  done > 0 ? call.block_after(static_cast<long>(done), deadline) : call.block(deadline);
  return true;
}
#else
std::unique_ptr<Relay> Relay::make(Hosts&, NodeId, std::uint64_t) {
  throw std::system_error(ENOTSUP, std::generic_category(), "the processor is not x86-64");
}
#endif

}  // namespace lockstep::sim::programs
