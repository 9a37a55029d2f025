#include "sim/hosted/programs/disk/async_io.hpp"
#ifdef __x86_64__

#include <fcntl.h>
#include <poll.h>
#include <sys/eventfd.h>
#include <sys/mman.h>
#include <sys/syscall.h>
#include <sys/uio.h>

#include <algorithm>
#include <cerrno>
#include <climits>
#include <cstddef>

#include "sim/hosted/programs/disk/paths.hpp"
#include "sim/hosted/programs/disk/scratch.hpp"

namespace lockstep::sim::programs {
namespace {

constexpr unsigned most_async_requests = 65536;  // the default of fs.aio-max-nr

bool request_reads(const iocb& request) {
  return request.aio_lio_opcode == IOCB_CMD_PREAD || request.aio_lio_opcode == IOCB_CMD_PREADV;
}
bool request_syncs(const iocb& request) {
  return request.aio_lio_opcode == IOCB_CMD_FSYNC || request.aio_lio_opcode == IOCB_CMD_FDSYNC;
}
bool request_has_vector(const iocb& request) {
  return request.aio_lio_opcode == IOCB_CMD_PREADV || request.aio_lio_opcode == IOCB_CMD_PWRITEV;
}

// Shows a request as an ordinary call of the submitting thread, and keeps how that call ends.
class RequestAsCall final : public supervisor::Call {
 public:
  using Address = supervisor::Address;

  RequestAsCall(Call& submission, const iocb& request, Address place, bool is_retry)
      : submission_(submission), request_(request), place_(place), is_retry_(is_retry) {}

  long number() const override {
    if (request_.aio_lio_opcode == IOCB_CMD_FSYNC) return SYS_fsync;
    if (request_.aio_lio_opcode == IOCB_CMD_FDSYNC) return SYS_fdatasync;
    return request_reads(request_) ? SYS_preadv2 : SYS_pwritev2;
  }
  Address argument(int index) const override {
    // The buffer and the size of a plain request lie side by side, as in an iovec.
    const bool has_vector = request_has_vector(request_);
    switch (index) {
      case 0: return request_.aio_fildes;
      case 1: return has_vector ? request_.aio_buf : place_ + offsetof(iocb, aio_buf);
      case 2: return has_vector ? request_.aio_nbytes : 1;
      case 3: return static_cast<Address>(request_.aio_offset);
      case 5: return static_cast<Address>(request_.aio_rw_flags);
      default: return 0;
    }
  }
  bool is_retry() const override { return is_retry_; }
  std::optional<Instant> deadline() const override { return std::nullopt; }

  // Of the flags, the others would make the host sync, or would depend on its page cache.
  long attempt() override {
    return attempt_as(number(), {argument(0), argument(1), argument(2), argument(3), 0,
                                 argument(5) & RWF_APPEND});
  }
  void answer(long given) override { answer_at(now(), given); }
  void answer_at(Instant time, long given) override {
    due = time;
    result = given;
  }
  void pass() override { answer(attempt()); }
  void finish(long given) override { answer(given); }
  void block(std::optional<Instant> until, bool /*interruptible*/) override { due = until; }
  void block_after(long /*done*/, std::optional<Instant> /*until*/) override {
    check(false, "a transfer to a regular file is never continued");
  }
  void pass_with(int /*index*/, Address /*value*/) override {
    check(false, "a request has no path");
  }

  const supervisor::Tracee& thread() const override { return submission_.thread(); }
  pid_t virtual_id(pid_t real) const override { return submission_.virtual_id(real); }
  Instant now() const override { return submission_.now(); }
  Duration wall_clock() const override { return submission_.wall_clock(); }
  const supervisor::OpenFile* file(int descriptor) override { return submission_.file(descriptor); }
  std::string text(Address from) const override { return submission_.text(from); }
  Address lend(const void* bytes, std::size_t size) override {
    return submission_.lend(bytes, size);
  }
  long attempt_as(long call, std::initializer_list<Address> arguments) override {
    return submission_.attempt_as(call, arguments);
  }
  void report(std::string unmodelled) override { submission_.report(std::move(unmodelled)); }
  void note_gap(std::string gap) override { submission_.note_gap(std::move(gap)); }
  void raise(int signal) override { submission_.raise(signal); }

  std::optional<long> result;  // nothing if the call has blocked
  std::optional<Instant> due;

 private:
  Call& submission_;
  const iocb& request_;
  Address place_;
  bool is_retry_;
};

// The error for which Linux refuses a request, as -errno, or 0. Other errors appear in its event.
long refusal_of_request(supervisor::Call& call, const iocb& request) {
  constexpr int known_flags = RWF_HIPRI | RWF_DSYNC | RWF_SYNC | RWF_NOWAIT | RWF_APPEND;
  const bool transfers = request_reads(request) || request_has_vector(request) ||
                         request.aio_lio_opcode == IOCB_CMD_PWRITE;
  if (request.aio_reserved2 != 0 || request.aio_nbytes > SSIZE_MAX) return -EINVAL;
  const supervisor::OpenFile* const file = call.file(static_cast<int>(request.aio_fildes));
  const int flags = file == nullptr ? O_PATH : fcntl(file->copy.get(), F_GETFL);
  if ((flags & O_PATH) != 0) return -EBADF;
  if (request_syncs(request)) {
    const bool has_range = request.aio_buf != 0 || request.aio_nbytes != 0 ||
                           request.aio_offset != 0 || request.aio_rw_flags != 0;
    const bool is_stored = S_ISREG(file->status.st_mode) || S_ISDIR(file->status.st_mode);
    return has_range || !is_stored ? -EINVAL : 0;
  }
  constexpr std::uint16_t poll_opcode = 5;  // IOCB_CMD_POLL, which older kernel headers lack
  if (!transfers && request.aio_lio_opcode != poll_opcode) return -EINVAL;
  if (transfers && (request.aio_rw_flags & ~known_flags) != 0) return -EOPNOTSUPP;
  if (transfers && (flags & O_ACCMODE) == (request_reads(request) ? O_WRONLY : O_RDONLY))
    return -EBADF;
  if (transfers && S_ISDIR(file->status.st_mode)) return -EINVAL;
  if (!transfers || !S_ISREG(file->status.st_mode)) {
    call.report_refusal(
        "calls io_submit to poll or for something other than a file, which is not supported");
    return -EINVAL;
  }
  const bool has_long_vector = request_has_vector(request) && request.aio_nbytes > IOV_MAX;
  return request.aio_offset < 0 || has_long_vector ? -EINVAL : 0;
}

}  // namespace

std::vector<long> AsyncIo::numbers() {
  return {SYS_io_setup,  SYS_io_destroy,   SYS_io_submit,
          SYS_io_cancel, SYS_io_getevents, SYS_io_pgetevents};
}

bool AsyncIo::handle(Call& call) {
  switch (call.number()) {
    case SYS_io_setup: call.answer(set_up(call)); return true;
    case SYS_io_cancel: call.answer(-EINVAL); return true;  // Linux cannot cancel a file's requests
    case SYS_io_destroy:
    case SYS_io_submit:
    case SYS_io_getevents:
    case SYS_io_pgetevents: break;
    default: return false;
  }
  Context* const context = find(call);
  if (context == nullptr) {
    call.answer(-EINVAL);
  } else if (call.number() == SYS_io_destroy) {
    destroy(call, *context);
  } else if (call.number() == SYS_io_submit) {
    submit(call, *context);
  } else {
    collect(call, *context);
  }
  return true;
}

// Like Linux, this takes a context's number from the start of its page.
AsyncIo::Context* AsyncIo::find(const Call& call) {
  std::uint32_t number = 0;
  try {
    number = call.thread().read<std::uint32_t>(call.argument(0));
  } catch (const supervisor::BadAddress&) {
    return nullptr;
  }
  if (number == 0 || number > contexts_.size()) return nullptr;
  Context& context = contexts_[number - 1];
  const bool is_destroying = call.number() == SYS_io_destroy && call.is_retry();
  const bool exists =
      context.address == call.argument(0) && (!context.is_destroyed || is_destroying);
  return exists ? &context : nullptr;
}

// On Linux, a context is the address of a ring of events, which libraries read directly if it has
// the kernel's magic number. This page has none, so they call io_getevents.
long AsyncIo::set_up(Call& call) {
  const auto wanted = static_cast<unsigned>(call.argument(0));
  const Address place = call.argument(1);
  if (call.thread().read<aio_context_t>(place) != 0 || wanted == 0) return -EINVAL;
  if (wanted > most_async_requests) return -EAGAIN;
  const long page = call.attempt_as(SYS_mmap, {0, disk_page, PROT_READ | PROT_WRITE,
                                               MAP_PRIVATE | MAP_ANONYMOUS, ~Address{0}, 0});
  if (page < 0) return page;
  const auto address = static_cast<Address>(page);
  // A child process does not inherit the context.
  if (const long error = call.attempt_as(SYS_madvise, {address, disk_page, MADV_WIPEONFORK}))
    return error;
  // The kernel's ring has whole pages for twice the wanted events. Two places are not for events.
  constexpr off_t event_size = sizeof(io_event);
  const off_t ring = page_end((2 * off_t{std::max(wanted, 16U)} + 3) * event_size);
  contexts_.push_back({address, static_cast<std::size_t>(ring / event_size - 2)});
  call.thread().write(address, static_cast<std::uint32_t>(contexts_.size()));
  call.thread().write(place, address);
  return 0;
}

void AsyncIo::destroy(Call& call, Context& context) {
  context.is_destroyed = true;
  if (context.running > 0) return call.block({}, false);
  context.completed.clear();
  call.pass_as(SYS_munmap, {context.address, disk_page});
}

void AsyncIo::submit(Call& call, Context& context) {
  const auto count = static_cast<long>(call.argument(1));
  if (count < 0) return call.answer(-EINVAL);
  const auto earlier = submitted_.extract(call.thread().id);
  const long first = earlier && call.is_retry() ? earlier.mapped() : 0;
  for (long index = first; index < count; ++index) {
    std::optional<long> error;
    try {
      const Address entry = call.argument(2) + static_cast<Address>(index) * sizeof(Address);
      error = start(call, context, call.thread().read<Address>(entry),
                    call.is_retry() && index == first);
    } catch (const supervisor::BadAddress&) {
      error = -EFAULT;
    }
    if (!error) {
      submitted_[call.thread().id] = index;
      return;
    }
    if (*error != 0) return call.answer(index > 0 ? index : *error);
  }
  call.answer(count);
}

std::optional<long> AsyncIo::start(Call& call, Context& context, Address place, bool is_retry) {
  const auto given = call.thread().read<iocb>(place);
  if (context.running + context.completed.size() >= context.capacity) return -EAGAIN;
  if (const long error = refusal_of_request(call, given)) return error;
  Request request{&context, {given.aio_data, place, 0, 0}};
  if ((given.aio_flags & IOCB_FLAG_RESFD) != 0) {
    const supervisor::OpenFile* const counter = call.file(static_cast<int>(given.aio_resfd));
    if (counter == nullptr) return -EBADF;
    const int copy = counter->copy.get();
    if (link_target("/proc/self/fd/" + std::to_string(copy)) != "anon_inode:[eventfd]")
      return -EINVAL;
    request.counter = supervisor::Descriptor(fcntl(copy, F_DUPFD_CLOEXEC, 0));
    check_scratch(request.counter.get());
  }

  RequestAsCall ordinary(call, given, place, is_retry);
  try {
    if (!files_.handle(ordinary)) ordinary.pass();
  } catch (const supervisor::BadAddress&) {
    ordinary.answer(-EFAULT);
  }
  if (const auto stalled = files_.take_stalled_sync(call.thread().id)) {
    request.stalled_sync = stalled->sync;
    request.event.res = stalled->result;
  } else if (ordinary.result) {
    request.due = ordinary.due.value_or(call.now());
    request.event.res = *ordinary.result;
  } else {
    call.block(ordinary.due, false);
    return std::nullopt;
  }
  ++context.running;
  running_.push_back(std::move(request));
  complete_due(call.now());
  return 0;
}

void AsyncIo::collect(Call& call, Context& context) {
  const auto least = static_cast<long>(call.argument(1));
  const auto most = static_cast<long>(call.argument(2));
  if (call.number() == SYS_io_pgetevents && call.argument(5) != 0 &&
      call.thread().read<Address>(call.argument(5)) != 0) {
    call.report_refusal("calls io_pgetevents with a signal mask, which is not supported");
    return call.answer(-ENOSYS);
  }
  if (least < 0 || least > most) return call.answer(-EINVAL);
  std::optional<Instant> deadline = call.deadline();
  if (!call.is_retry() && call.argument(4) != 0) {
    constexpr time_t longest = time_t{1} << 31;
    const auto timeout = call.thread().read<timespec>(call.argument(4));
    deadline = call.now() + seconds(std::clamp<time_t>(timeout.tv_sec, 0, longest)) +
               nanoseconds(std::clamp<long>(timeout.tv_nsec, 0, seconds(1).ns()));
  }
  std::deque<io_event>& completed = context.completed;
  const auto end = completed.begin() + std::min<long>(std::ssize(completed), most);
  const std::vector<io_event> events(completed.begin(), end);
  // A signal handler ends the wait even if it has SA_RESTART.
  if (std::ssize(events) < least && (!deadline || *deadline > call.now()))
    return call.block_after(-EINTR, deadline);
  if (!events.empty())
    call.thread().write_bytes(call.argument(3), events.data(), events.size() * sizeof(io_event));
  completed.erase(completed.begin(), end);
  call.answer(std::ssize(events));
}

bool AsyncIo::complete_due(Instant now) {
  const auto is_due = [&](const Request& request) {
    const std::optional<Instant> end =
        request.stalled_sync != 0 ? syncs_.end_of(request.stalled_sync) : request.due;
    return end && *end <= now;
  };
  for (const Request& request : running_) {
    if (is_due(request)) complete(request);
  }
  return std::erase_if(running_, is_due) > 0;
}

void AsyncIo::complete(const Request& request) {
  --request.context->running;
  request.context->completed.push_back(request.event);
  // A counter at its limit would block Lockstep. Its reader has been notified already.
  if (pollfd room{request.counter.get(), POLLOUT, 0}; room.fd >= 0) {
    while (poll(&room, 1, 0) < 0) check_scratch(errno == EINTR ? 0 : -1);
    if ((room.revents & POLLOUT) != 0) check_scratch(eventfd_write(room.fd, 1));
  }
}

}  // namespace lockstep::sim::programs

#endif
