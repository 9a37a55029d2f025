// Asks the supervisor's copies of a server's descriptors whether a call would block. A call that
// would not needs no second stop, and a call that still would needs no further attempt.
#include "sim/hosted/supervisor/jobs.hpp"
#ifdef __x86_64__

#include <sys/select.h>
#include <sys/syscall.h>

#include <cerrno>

namespace lockstep::sim::supervisor {
namespace {

bool is_epoll_wait(long call) {
  return call == SYS_epoll_wait || call == SYS_epoll_pwait || call == SYS_epoll_pwait2;
}

unsigned long long message_flags(Thread& thread) {
  switch (thread.call.call()) {
    case SYS_recvfrom:
    case SYS_recvmmsg:
    case SYS_sendto:
    case SYS_sendmmsg: return thread.argument(3);
    case SYS_recvmsg:
    case SYS_sendmsg: return thread.argument(2);
    default: return 0;
  }
}

// The program's descriptors on which its call waits. Nothing if the call waits for something else.
std::optional<std::vector<pollfd>> awaited_by(Thread& thread) {
  constexpr std::size_t most = FD_SETSIZE;
  const long number = thread.call.call();
  if (const short events = is_epoll_wait(number) ? short{POLLIN} : direction_of(number))
    return std::vector<pollfd>{{thread.int_argument(0), events, 0}};
  std::vector<pollfd> all;
  if ((number == SYS_poll || number == SYS_ppoll) && thread.argument(1) <= most) {
    all.resize(thread.argument(1));
    thread.read_bytes(thread.argument(0), all.data(), all.size() * sizeof(pollfd));
    return all;
  }
  const auto count = static_cast<unsigned>(thread.argument(0));
  if ((number != SYS_select && number != SYS_pselect6) || count > most) return std::nullopt;
  for (int index = 1; const int events : {POLLIN, POLLOUT, POLLPRI}) {
    fd_set set{};
    if (const Address given = thread.argument(index++))
      thread.read_bytes(given, &set, (count + 63) / 64 * 8);
    for (int descriptor = 0; descriptor < static_cast<int>(count); ++descriptor)
      if (FD_ISSET(descriptor, &set)) all.push_back({descriptor, static_cast<short>(events), 0});
  }
  return all;
}

}  // namespace

// Whether any descriptor of the thread's call is ready, or nothing if only an attempt can tell.
std::optional<bool> Shortcuts::is_ready(Thread& thread) {
  // Whether a signalfd is ready depends on which process asks.
  if (jobs_.descriptors.has_signalfd() && jobs_.signals_pending) return std::nullopt;
  std::optional<std::vector<pollfd>> awaited = awaited_by(thread);
  if (!awaited) return std::nullopt;
  for (pollfd& one : *awaited) {
    if (one.fd < 0) continue;
    const OpenFile* const file = jobs_.descriptors.open_file(thread, one.fd);
    if (file == nullptr) return std::nullopt;
    one.fd = file->copy.get();
  }
  int count = 0;
  while ((count = ::poll(awaited->data(), awaited->size(), 0)) < 0)
    if (errno != EINTR) throw_errno("cannot poll a program's descriptors");
  return count > 0;
}

// Returns whether it has handled the call.
bool Shortcuts::take_shortcut(Thread& thread) {
  const long number = thread.call.call();
  const auto pass = [&](int cost) {
    thread.polling += cost;
    return thread.passed = true;
  };
  if (number == SYS_poll) return is_ready(thread) == true && pass(cost_of_call);
  if (number == SYS_epoll_wait || (number == SYS_epoll_pwait && thread.argument(4) == 0)) {
    const std::optional<bool> ready = thread.int_argument(2) > 0 ? is_ready(thread) : std::nullopt;
    if (ready != false) return ready && pass(cost_of_call);
    // Go rounds its timeout down to milliseconds, and would then wait for another one.
    const bool is_go_timer =
        thread.group->is_go && number == SYS_epoll_pwait && thread.int_argument(3) > 1;
    std::optional<Instant> deadline = thread.retrying ? thread.deadline : std::nullopt;
    if (const int timeout = thread.int_argument(3); timeout >= 0 && !thread.retrying)
      deadline = jobs_.now + milliseconds(timeout) + (is_go_timer ? milliseconds(1) : Duration());
    jobs_.waits.finish_or_wait(thread, -EINTR, deadline);
    return true;
  }
  const short direction = direction_of(number);
  if (direction == 0 || number == SYS_sendfile || thread.written > 0) return false;
  if (jobs_.descriptors.is_original_stream(thread.int_argument(0))) return false;
  const OpenFile* const file = jobs_.descriptors.open_file(thread, thread.int_argument(0));
  if (file == nullptr) return pass(cost_of_call);
  const mode_t mode = file->status.st_mode;
  // Kernels give eventfds and the like either no type or that of a regular file of size 0.
  const bool is_stored = S_ISREG(mode) && (direction == POLLOUT || file->status.st_size > 0);
  if (is_stored) return pass(0);
  const bool may_be_signalfd =
      jobs_.descriptors.has_signalfd() && !S_ISSOCK(mode) && !S_ISFIFO(mode);
  if (is_random_device(file->status) || (may_be_signalfd && direction == POLLIN) ||
      jobs_.streams.destination(file->status, jobs_.step) != nullptr)
    return false;
  if ((message_flags(thread) & MSG_DONTWAIT) != 0 || !file->blocks()) return pass(cost_of_write);
  return direction == POLLIN && number != SYS_recvmmsg &&
         (message_flags(thread) & MSG_WAITALL) == 0 && is_ready(thread) == true && pass(0);
}

// Like retry_in_place().
bool Shortcuts::retry_for_server(Thread& thread) {
  const bool is_epoll = is_epoll_wait(thread.call.call());
  if (thread.in_extension || (thread.at_entry && is_epoll)) {
    jobs_.scheduler.dispatch(thread);
    return true;
  }
  try {
    // A write can proceed long before poll() says so, and only an attempt drains our own pipes.
    if (direction_of(thread.call.call()) == POLLOUT || is_ready(thread) != false) return false;
  } catch (const BadAddress&) {
    return false;  // the attempt reports it
  }
  jobs_.scheduler.suspend(thread, Wait::kernel, thread.deadline);
  thread.retrying = false;
  return true;
}

}  // namespace lockstep::sim::supervisor

#endif
