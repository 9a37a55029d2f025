// Opening a named pipe waits for its other end. The kernel must never wait, so the thread opens the
// pipe with O_NONBLOCK once the other end is there.
#include "sim/hosted/programs/disk/calls.hpp"
#ifdef __x86_64__

#include <fcntl.h>
#include <poll.h>

#include <cerrno>
#include <csignal>

#include "sim/hosted/programs/disk/scratch.hpp"

namespace lockstep::sim::programs {
namespace {

bool has_had_writer(const supervisor::Descriptor& reader) {
  if (pollfd events{reader.get(), POLLIN, 0}; poll(&events, 1, 0) > 0) return true;
  // An empty pipe is at its end unless it has a writer.
  const supervisor::Pipe spare;
  return tee(reader.get(), spare.writer.get(), 1, SPLICE_F_NONBLOCK) != 0;
}

}  // namespace

// Returns false if the call does not wait on Linux either.
bool FileCalls::open_named_pipe(Call& call, const Path& path, Arguments arguments,
                                std::size_t flags_index) {
  const auto flags = static_cast<int>(arguments.at(flags_index));
  if ((flags & O_NONBLOCK) != 0 || (flags & O_ACCMODE) == O_RDWR) return false;
  const pid_t thread = call.thread().id;
  if ((flags & O_ACCMODE) == O_RDONLY) {
    // Our descriptor stands for the waiting reader, so that writers can open the pipe.
    supervisor::Descriptor& reader = pipe_readers_[thread];
    if (reader.get() < 0)
      reader =
          supervisor::Descriptor(::open(path.reach.c_str(), O_RDONLY | O_NONBLOCK | O_CLOEXEC));
    if (reader.get() >= 0 && !has_had_writer(reader)) {
      call.block();
      return true;
    }
  }
  arguments.at(flags_index) |= O_NONBLOCK;
  const long result = attempt(call, arguments);
  pipe_readers_.erase(thread);
  if (result == -ENXIO) {
    call.block();
    return true;
  }
  if (result >= 0) {
    const int copy = call.file(static_cast<int>(result))->copy.get();
    check_scratch(fcntl(copy, F_SETFL, fcntl(copy, F_GETFL) & ~O_NONBLOCK));
  }
  return answer(call, result);
}

void FileCalls::forget_ended_readers() {
  std::erase_if(pipe_readers_, [](const auto& reader) { return kill(reader.first, 0) != 0; });
}

}  // namespace lockstep::sim::programs

#endif
