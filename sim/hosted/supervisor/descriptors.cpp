// What the supervisor knows about a program's descriptors. That saves looking them up in /proc, and
// running a thread only to learn that its call would block.
#include "sim/hosted/supervisor/jobs.hpp"
#ifdef __x86_64__

#include <fcntl.h>
#include <poll.h>
#include <sys/syscall.h>
#include <unistd.h>

#include <cerrno>
#include <climits>
#include <cstring>
#include <utility>

namespace lockstep::sim::supervisor {
namespace {

// The first and the last descriptor that a call may close.
std::optional<std::pair<unsigned, unsigned>> closed_by(Registers call) {
  const auto first = static_cast<unsigned>(call.argument(0));
  const auto second = static_cast<unsigned>(call.argument(1));
  switch (call.call()) {
    case SYS_close: return std::pair(first, first);
    case SYS_dup2:
    case SYS_dup3: return std::pair(second, second);
    case SYS_close_range: return std::pair(first, second);
    default: return std::nullopt;
  }
}

}  // namespace

// Returns false unless the call is one of those that the filter reports only for this purpose.
bool Descriptors::note_descriptor_change(Registers call) {
  if (call.call() == SYS_signalfd || call.call() == SYS_signalfd4) return has_signalfd_ = true;
  const auto closed = closed_by(call);
  if (!closed) return false;
  for (unsigned stream = closed->first; stream <= closed->second && stream < redirected_.size();)
    redirected_.set(stream++);
  return true;
}

// Only a server's calls that close descriptors are all intercepted, so only it has this cache.
const OpenFile* Descriptors::open_file(const Thread& thread, int descriptor) {
  auto& files = thread.group->files;
  if (const auto found = files.find(descriptor); found != files.end()) return found->second.get();
  auto file = std::make_unique<OpenFile>();
  file->copy = copy_descriptor(thread, descriptor);
  if (file->copy.get() >= 0 && fstat(file->copy.get(), &file->status) == 0)
    return (files[descriptor] = std::move(file)).get();
  if (errno == EBADF) return nullptr;
  const bool too_many = errno == EMFILE || errno == ENFILE;
  throw Stuck{std::string("has a descriptor that Lockstep cannot copy (") + std::strerror(errno) +
              (too_many ? "); raise the hard limit of open files (ulimit -Hn)"
                        : "); pidfd_getfd needs Linux 5.6, and in Docker --cap-add SYS_PTRACE")};
}

void Descriptors::forget_closed_files(const Thread& thread, Registers call) {
  const auto closed = closed_by(call);
  if (!closed || closed->first > INT_MAX) return;
  for (const auto& installed : jobs_.extensions.installed()) installed.extension->note_closing();
  jobs_.go_streams.withdraw_offers(*thread.group, closed->first, closed->second);
  auto& files = thread.group->files;
  for (auto file = files.lower_bound(static_cast<int>(closed->first));
       file != files.end() && static_cast<unsigned>(file->first) <= closed->second;
       file = files.erase(file))
    closed_files_.push_back(std::move(file->second));
}

// When the process ends or calls exec.
void Descriptors::forget_files(ThreadGroup& group) {
  for (const auto& installed : jobs_.extensions.installed()) installed.extension->note_closing();
  jobs_.go_streams.withdraw_offers(group);
  group.files.clear();
}

bool OpenFile::blocks() const { return (fcntl(copy.get(), F_GETFL) & O_NONBLOCK) == 0; }

void Descriptors::note_streams_closed_on_exec(const Thread& thread) {
  for (const int stream : {STDIN_FILENO, STDOUT_FILENO, STDERR_FILENO}) {
    if (!jobs_.streams.pipe(stream).is(thread.file(stream)))
      redirected_.set(static_cast<unsigned>(stream));
  }
}

bool Descriptors::is_original_stream(int descriptor) const {
  const auto index = static_cast<unsigned>(descriptor);
  return index < redirected_.size() && !redirected_[index];
}

struct stat Descriptors::file_of(const Thread& thread, int descriptor) const {
  if (is_original_stream(descriptor)) return jobs_.streams.pipe(descriptor).identity;
  const auto found = thread.group->files.find(descriptor);
  return found == thread.group->files.end() ? thread.file(descriptor) : found->second->status;
}

// The result is invalid if the host refuses.
Descriptor Descriptors::copy_descriptor(const Thread& thread, int descriptor) {
  const auto open = [](pid_t id, int flags) {
    return Descriptor(static_cast<int>(syscall(SYS_pidfd_open, id, flags)));
  };
  const auto copy_from = [&](const Descriptor& handle) {
    return Descriptor(static_cast<int>(syscall(SYS_pidfd_getfd, handle.get(), descriptor, 0)));
  };
  Descriptor& process = thread.group->handle;
  if (process.get() < 0) process = open(thread.process_id, 0);
  if (process.get() < 0) return Descriptor();
  Descriptor copy = copy_from(process);
  // The first thread may have exited. Since Linux 6.9, this flag asks for a thread's handle.
  return copy.get() < 0 && errno == ESRCH ? copy_from(open(thread.id, O_EXCL)) : std::move(copy);
}

// REQUIRES: the thread waits in an epoll call.
void Descriptors::watch_epoll(Thread& thread) {
  if (thread.epoll) return;
  thread.epoll = copy_descriptor(thread, thread.int_argument(0));
  // A large cluster needs the descriptors for its pipes.
  if (thread.epoll->get() > sysconf(_SC_OPEN_MAX) / 4) thread.epoll = Descriptor();
}

// Repeats the thread's blocked call without running the thread. Returns false if that is
// impossible.
bool Descriptors::retry_in_place(Thread& thread) {
  const bool read_deferred = std::exchange(thread.read_deferred, false);
  if (jobs_.is_server && !read_deferred) return jobs_.shortcuts.retry_for_server(thread);
  if (jobs_.signals_pending) return false;
  if (!read_deferred) {
    // Whether a signalfd is ready depends on which process asks.
    if (!thread.epoll || thread.epoll->get() < 0 || has_signalfd_) return false;
    if (pollfd events{thread.epoll->get(), POLLIN, 0}; ::poll(&events, 1, 0) != 0) return false;
    jobs_.waits.finish_or_wait(thread, thread.interrupted, thread.deadline);
  } else if (!is_original_stream(STDIN_FILENO)) {
    return false;
  }
  thread.retrying = false;
  return true;
}

}  // namespace lockstep::sim::supervisor

#endif
