#include "sim/hosted/programs/sockets/readiness.hpp"

#include <sys/epoll.h>
#include <sys/resource.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <cstddef>
#include <utility>

namespace lockstep::sim::programs {
namespace {

using supervisor::Descriptor;

// The kernel doubles the first number. A socket is unwritable while it has a quarter of that
// queued.
constexpr int near_send_buffer = 8192;
constexpr std::size_t filler_size = 6000, most_tokens = 64;
constexpr int at_once = MSG_DONTWAIT | MSG_NOSIGNAL;

int relayed(long result) {
  if (result >= 0) return static_cast<int>(result);
  supervisor::throw_errno(errno == EMFILE ? "cannot relay a program's socket; raise ulimit -n"
                                          : "cannot relay a program's socket");
}

// The program may have closed its end, or have left many tokens unread.
void relayed_unless_gone(long result) {
  if (result < 0 && errno != EPIPE && errno != ECONNRESET && errno != EAGAIN) relayed(result);
}

void watch_hang_up(const Descriptor& epoll, int descriptor, SocketId id) {
  epoll_event event{0, {.u64 = id}};
  relayed(epoll_ctl(epoll.get(), EPOLL_CTL_ADD, descriptor, &event));
}

std::set<SocketId> hung_up(const Descriptor& epoll, std::size_t most) {
  thread_local std::vector<epoll_event> events;
  events.resize(std::max(events.size(), most));
  const int count = relayed(epoll_wait(epoll.get(), events.data(), static_cast<int>(most), 0));
  std::set<SocketId> ids;
  for (std::size_t index = 0; index < static_cast<std::size_t>(count); ++index)
    ids.insert(SocketId{events[index].data.u64});
  return ids;
}

void discard_queued(int descriptor, std::size_t count) {
  char bytes[filler_size + 1];
  relayed_unless_gone(recv(descriptor, bytes, std::min(count, sizeof bytes), MSG_DONTWAIT));
}

}  // namespace

Readiness::Readiness()
    : door_(relayed(socket(AF_UNIX, SOCK_STREAM | SOCK_NONBLOCK | SOCK_CLOEXEC, 0))),
      far_ends_(relayed(epoll_create1(EPOLL_CLOEXEC))),
      near_ends_(relayed(epoll_create1(EPOLL_CLOEXEC))) {
  // Without a name, bind() chooses an unused one.
  door_name_.sun_family = AF_UNIX;
  auto* const name = reinterpret_cast<sockaddr*>(&door_name_);
  relayed(bind(door_.get(), name, sizeof(sa_family_t)));
  relayed(getsockname(door_.get(), name, &door_name_size_));
  relayed(listen(door_.get(), SOMAXCONN));
  if (rlimit files{}; getrlimit(RLIMIT_NOFILE, &files) == 0 && files.rlim_cur < files.rlim_max) {
    files.rlim_cur = files.rlim_max;
    relayed(setrlimit(RLIMIT_NOFILE, &files));
  }
}

std::string Readiness::unique_name() const {
  const std::size_t size = door_name_size_ - offsetof(sockaddr_un, sun_path);
  return std::string(door_name_.sun_path, size) + "-lockstep-";
}

void Readiness::add(SocketId id, int near) {
  relayed(setsockopt(near, SOL_SOCKET, SO_SNDBUF, &near_send_buffer, sizeof near_send_buffer));
  watch_hang_up(near_ends_, near, id);
  shown_[id];
  detached_.insert(id);
}

bool Readiness::attach(SocketId id, int near) {
  Shown& shown = shown_.at(id);
  if (std::exchange(shown.was_attached, true)) return shown.far.get() >= 0;
  relayed(connect(near, reinterpret_cast<const sockaddr*>(&door_name_), door_name_size_));
  for (ucred caller{}; caller.pid != getpid();) {  // any process of the machine may call there
    shown.far = Descriptor(relayed(accept4(door_.get(), nullptr, nullptr, SOCK_CLOEXEC)));
    socklen_t size = sizeof caller;
    relayed(getsockopt(shown.far.get(), SOL_SOCKET, SO_PEERCRED, &caller, &size));
  }
  relayed(send(near, "", 1, at_once));
  watch_hang_up(far_ends_, shown.far.get(), id);
  detached_.erase(id);
  return true;
}

void Readiness::detach(SocketId id, Shown& shown, bool with_error) {
  if (!with_error) discard_queued(shown.far.get(), filler_size + 1);
  if (!with_error && shown.is_filled) discard_queued(shown.far.get(), 1);
  shown.has_error = with_error;
  relayed(epoll_ctl(far_ends_.get(), EPOLL_CTL_DEL, shown.far.get(), nullptr));
  shown.far = Descriptor();
  detached_.insert(id);
}

bool Readiness::show(SocketId id, const SocketStatus& status, int near) {
  Shown& shown = shown_.at(id);
  if (shown.has_error && status.error == 0 && near >= 0) {
    int error = 0;
    socklen_t size = sizeof error;
    relayed(getsockopt(near, SOL_SOCKET, SO_ERROR, &error, &size));
    shown.has_error = false;
  }
  const int far = shown.far.get();
  if (far < 0) return false;
  if (status.read_shut && status.write_shut) {
    detach(id, shown, status.error != 0);
    return true;
  }
  bool has_risen = false;
  if (near >= 0 && shown.tokens > (status.readable ? most_tokens : 0))
    discard_queued(near, std::exchange(shown.tokens, 0));
  // An edge-triggered epoll needs a token for each arrival.
  const bool has_news = std::exchange(shown.arrivals, status.arrivals) != status.arrivals;
  if (status.readable && (shown.tokens == 0 || has_news)) {
    relayed_unless_gone(send(far, "", 1, at_once));
    ++shown.tokens;
    has_risen = true;
  }
  if (status.read_shut && !std::exchange(shown.is_read_shut, true)) {
    relayed(shutdown(far, SHUT_WR));
    has_risen = true;
  }
  if (status.writable && std::exchange(shown.is_filled, false)) {
    discard_queued(far, filler_size + 1);
    has_risen = true;
  } else if (!status.writable && near >= 0 && !std::exchange(shown.is_filled, true)) {
    // The byte that stays needs a buffer of its own, or the filler's buffer would stay with it.
    static const char filler[filler_size]{};
    for (const std::size_t size : {filler_size, std::size_t{1}})
      relayed(send(near, filler, size, at_once));
  }
  return has_risen;
}

std::vector<SocketId> Readiness::take_closed() {
  std::set<SocketId> closed;
  if (shown_.size() > detached_.size()) closed = hung_up(far_ends_, shown_.size());
  if (!detached_.empty()) {
    const std::set<SocketId> open = hung_up(near_ends_, shown_.size());
    for (const SocketId id : detached_) {
      if (!open.contains(id)) closed.insert(id);
    }
  }
  for (const SocketId id : closed) {
    // A process that we have just forked may still share the far end.
    if (detached_.erase(id) == 0)
      relayed(epoll_ctl(far_ends_.get(), EPOLL_CTL_DEL, shown_.at(id).far.get(), nullptr));
    shown_.erase(id);
  }
  return {closed.begin(), closed.end()};
}

}  // namespace lockstep::sim::programs
