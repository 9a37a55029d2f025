// What the supervisor knows about a program's descriptors. That saves looking them up in /proc, and
// running a thread only to learn that its call would block.
#include "sim/hosted/supervisor/supervisor.hpp"
#ifdef __x86_64__

#include <poll.h>
#include <sys/syscall.h>
#include <unistd.h>

#include <utility>

namespace lockstep::sim::supervisor {

// Returns false unless the call is one of those that the filter reports only for this purpose.
bool Supervisor::note_descriptor_change(Registers call) {
  switch (call.call()) {
    case SYS_close: redirected_.set(static_cast<unsigned>(call.argument(0))); return true;
    case SYS_dup2:
    case SYS_dup3: redirected_.set(static_cast<unsigned>(call.argument(1))); return true;
    case SYS_close_range: redirected_.set(); return true;
    case SYS_signalfd:
    case SYS_signalfd4: has_signalfd_ = true; return true;
    default: return false;
  }
}

void Supervisor::note_streams_closed_on_exec(const Thread& thread) {
  for (const int stream : {STDIN_FILENO, STDOUT_FILENO, STDERR_FILENO}) {
    if (!streams_.pipe(stream).is(thread.file(stream)))
      redirected_.set(static_cast<unsigned>(stream));
  }
}

bool Supervisor::is_original_stream(int descriptor) const {
  const auto index = static_cast<unsigned>(descriptor);
  return index < redirected_.size() && !redirected_[index];
}

struct stat Supervisor::file_of(const Thread& thread, int descriptor) const {
  return is_original_stream(descriptor) ? streams_.pipe(descriptor).identity
                                        : thread.file(descriptor);
}

// The result is invalid if the host refuses.
Descriptor Supervisor::copy_descriptor(const Thread& thread, int descriptor) {
  const Descriptor process(static_cast<int>(syscall(SYS_pidfd_open, thread.process_id, 0)));
  return Descriptor(static_cast<int>(syscall(SYS_pidfd_getfd, process.get(), descriptor, 0)));
}

// REQUIRES: the thread waits in an epoll call.
void Supervisor::watch_epoll(Thread& thread) {
  if (thread.epoll) return;
  thread.epoll = copy_descriptor(thread, thread.int_argument(0));
  // A large cluster needs the descriptors for its pipes.
  if (thread.epoll->get() > sysconf(_SC_OPEN_MAX) / 4) thread.epoll = Descriptor();
}

// Repeats the thread's blocked call without running the thread. Returns false if that is
// impossible.
bool Supervisor::retry_in_place(Thread& thread) {
  const bool read_deferred = std::exchange(thread.read_deferred, false);
  if (signals_pending_) return false;
  if (!read_deferred) {
    // Whether a signalfd is ready depends on which process asks.
    if (!thread.epoll || thread.epoll->get() < 0 || has_signalfd_) return false;
    if (pollfd events{thread.epoll->get(), POLLIN, 0}; ::poll(&events, 1, 0) != 0) return false;
    finish_or_wait(thread, thread.interrupted, thread.deadline);
  } else if (!is_original_stream(STDIN_FILENO)) {
    return false;
  }
  thread.retrying = false;
  return true;
}

}  // namespace lockstep::sim::supervisor

#endif
