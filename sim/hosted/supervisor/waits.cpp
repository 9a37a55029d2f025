#include "sim/hosted/supervisor/jobs.hpp"
#ifdef __x86_64__

#include <sys/syscall.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <climits>
#include <utility>

namespace lockstep::sim::supervisor {
namespace {

void clear_select_arguments(Thread& thread) {
  const std::vector<std::uint64_t> empty((thread.argument(0) % (1 << 20) + 63) / 64);
  for (const int set : {1, 2, 3}) {
    if (thread.argument(set) != 0)
      thread.write_bytes(thread.argument(set), empty.data(), empty.size() * sizeof empty[0]);
  }
}

}  // namespace

bool Call::would_block(long result) {
  return result == -EINTR || (result <= restart_sys && result >= restart_block);
}

short direction_of(long call) {
  switch (call) {
    case SYS_read:
    case SYS_readv:
    case SYS_recvfrom:
    case SYS_recvmsg:
    case SYS_recvmmsg:
    case SYS_accept:
    case SYS_accept4: return POLLIN;
    case SYS_write:
    case SYS_writev:
    case SYS_sendto:
    case SYS_sendmsg:
    case SYS_sendmmsg:
    case SYS_sendfile: return POLLOUT;
    default: return 0;
  }
}

std::vector<iovec> read_pieces(const Thread& thread, Address from, std::size_t count) {
  if (count > IOV_MAX) throw BadArgument();
  std::vector<iovec> pieces(count);
  thread.read_bytes(from, pieces.data(), count * sizeof(iovec));
  return pieces;
}

Descriptor Waits::first_descriptor(Thread& thread) {
  return Descriptors::copy_descriptor(thread, thread.int_argument(0));
}

void Waits::read(Thread& thread) {
  const struct stat file = jobs_.descriptors.file_of(thread, thread.int_argument(0));
  if (is_random_device(file))
    return thread.answer(
        jobs_.entropy.fill_randomly(thread, thread.argument(1), thread.argument(2)));
  // Some kernels call an eventfd a regular file, but its size is 0.
  const bool cannot_block = jobs_.streams.is_input(file)
                                ? jobs_.streams.has_unread_input()
                                : S_ISREG(file.st_mode) && file.st_size > 0;
  thread.passed = cannot_block && jobs_.is_server;
  if (cannot_block) return;
  thread.read_deferred = thread.int_argument(0) == STDIN_FILENO &&
                         jobs_.descriptors.is_original_stream(STDIN_FILENO) &&
                         thread.int_argument(2) > 0 && jobs_.streams.input_blocks();
  const long result = thread.read_deferred ? restart_sys : jobs_.execution.attempt(thread);
  if (jobs_.descriptors.has_signalfd()) jobs_.ids.translate_signal_records(thread, result);
  finish_or_wait(thread, result);
  if (thread.wait == Wait::kernel && jobs_.streams.is_input(file)) thread.wait = Wait::input;
}

void Waits::write(Thread& thread) {
  bool has_output = thread.int_argument(0) == STDOUT_FILENO;
  if (!leave_write_to_kernel(thread)) {
    if (std::exchange(undrained_, 0) > 0) jobs_.streams.drain(jobs_.step);
    const std::size_t output_before = jobs_.step.output.size();
    if (!write_directly(thread)) transfer_in_kernel(thread);
    has_output = jobs_.step.output.size() > output_before;
  }
  if (has_output) {
    thread.polling = 0;
    thread.pause = Duration();
  } else if (!thread.retrying) {
    thread.polling += cost_of_write;
  }
}

// A write to stdout or stderr needs no answer if it fits into the pipe. The kernel executes it when
// the thread resumes, so nothing may hold the thread back after this call.
bool Waits::leave_write_to_kernel(Thread& thread) {
  const int stream = thread.int_argument(0);
  const std::size_t size = thread.argument(2);
  if (jobs_.is_server || thread.call.call() != SYS_write || thread.retrying ||
      stream == STDIN_FILENO || !jobs_.descriptors.is_original_stream(stream) || size == 0 ||
      size > PIPE_BUF - undrained_)
    return false;
  if (jobs_.scheduler.preempts_after_call() || thread.polling + cost_of_write >= pause_at ||
      jobs_.calls_in_step >= most_calls_in_step ||
      jobs_.step.output.size() + jobs_.step.errors.size() + PIPE_BUF > most_bytes_in_step)
    return false;
  undrained_ += size;
  return true;
}

// Takes a short write to stdout or stderr from the thread's memory, which saves a second stop.
bool Waits::write_directly(Thread& thread) {
  char bytes[1 << 14];
  const std::size_t size = thread.argument(2);
  if (thread.call.call() != SYS_write || size > sizeof bytes || thread.retrying) return false;
  std::string* const text = jobs_.streams.destination(
      jobs_.descriptors.file_of(thread, thread.int_argument(0)), jobs_.step);
  if (text == nullptr) return false;
  thread.read_bytes(thread.argument(1), bytes, size);
  text->append(bytes, size);
  thread.answer(static_cast<long>(size));
  return true;
}

// An interrupted write, or a read with MSG_WAITALL, may be partial. Not every program expects that,
// so the rest follows here.
void Waits::transfer_in_kernel(Thread& thread) {
  std::size_t size = 0;
  const Registers rest = rest_of_transfer(thread, size);
  if (thread.written > 0) thread.set(rest);
  long result = jobs_.execution.attempt(thread);
  const bool may_be_ours =
      !jobs_.is_server ||
      jobs_.streams.destination(jobs_.descriptors.file_of(thread, thread.int_argument(0)),
                                jobs_.step);
  const bool progress = (may_be_ours && jobs_.streams.drain(jobs_.step)) || result > 0;
  if (size > 0 && result > 0) {
    thread.written += static_cast<std::size_t>(result);
    if (thread.written < size) result = restart_sys;
  }
  if (thread.written > 0 && !Call::would_block(result)) result = static_cast<long>(thread.written);
  finish_or_wait(thread, result);
  if (thread.written > 0) thread.interrupted = static_cast<long>(thread.written);
  if (progress) ++jobs_.changes;
}

// Returns the call without the bytes of earlier attempts. Sets `size` to that of the whole
// transfer, unless the call may stay partial.
Registers Waits::rest_of_transfer(Thread& thread, std::size_t& size) {
  Registers rest = thread.call;
  const bool is_message = rest.call() == SYS_sendmsg;
  if (!is_message && rest.call() != SYS_writev) {
    size = thread.argument(2);
    rest.argument(1) += thread.written;
    rest.argument(2) -= thread.written;
    return rest;
  }
  if (thread.group->vdso == 0 ||
      (!jobs_.is_server && jobs_.descriptors.is_original_stream(thread.int_argument(0))))
    return rest;
  auto message = is_message ? thread.read<msghdr>(thread.argument(1)) : msghdr{};
  std::vector<iovec> pieces =
      is_message
          ? read_pieces(thread, reinterpret_cast<Address>(message.msg_iov), message.msg_iovlen)
          : read_pieces(thread, thread.argument(1), thread.argument(2));
  for (iovec& piece : pieces) {
    const std::size_t done =
        std::min(piece.iov_len, thread.written - std::min(thread.written, size));
    size += piece.iov_len;
    piece = {static_cast<char*>(piece.iov_base) + done, piece.iov_len - done};
  }
  rest.argument(1) = jobs_.execution.lend(thread, pieces.data(), pieces.size() * sizeof(iovec));
  if (!is_message) return rest;
  message.msg_iov = reinterpret_cast<iovec*>(rest.argument(1));
  message.msg_controllen = 0;  // it went with the first byte
  rest.argument(1) = jobs_.execution.lend(thread, &message, sizeof message);
  return rest;
}

void Waits::splice(Thread& thread) {
  const long result = jobs_.execution.attempt_as(thread, thread.call);
  const bool progress = jobs_.streams.drain(jobs_.step) || result > 0;
  finish_or_wait(thread, result);
  if (progress) ++jobs_.changes;
}

// A call with a timeout. The kernel gets the same call without the timeout.
void Waits::poll(Thread& thread, int timeout_argument) {
  const long number = thread.call.call();
  const bool in_milliseconds =
      number == SYS_poll || number == SYS_epoll_wait || number == SYS_epoll_pwait;
  const Address timeout = thread.argument(timeout_argument);
  std::optional<Instant> deadline;
  if (thread.retrying) {
    deadline = thread.deadline;
  } else if (in_milliseconds) {
    if (const int count = static_cast<int>(timeout); count >= 0)
      deadline = jobs_.now + milliseconds(count);
  } else if (timeout != 0) {
    const timespec time = number == SYS_select ? timespec_of(thread.read<timeval>(timeout))
                                               : checked(thread.read<timespec>(timeout));
    if (time.tv_sec < 0 || time.tv_nsec < 0) throw BadArgument();
    deadline = jobs_.now + duration_of(time);
  }
  Registers endless = thread.call;
  endless.argument(timeout_argument) = in_milliseconds ? ~Address{0} : 0;
  thread.set(endless);
  const long result = jobs_.execution.attempt(thread);
  thread.deadline = deadline;
  if (!Call::would_block(result)) store_time_left(thread);
  if (number == SYS_rt_sigtimedwait && result > 0 && thread.argument(1) != 0) {
    auto signal = thread.read<siginfo_t>(thread.argument(1));
    jobs_.ids.translate_sender(signal);
    thread.write(thread.argument(1), signal);
  }
  finish_or_wait(thread, result, deadline);
  const bool is_epoll =
      number == SYS_epoll_wait || number == SYS_epoll_pwait || number == SYS_epoll_pwait2;
  // After one needless attempt, more are likely.
  if (is_epoll && !jobs_.is_server && thread.retrying && thread.wait == Wait::kernel)
    jobs_.descriptors.watch_epoll(thread);
}

// Three calls replace their timeout with the time that is left.
void Waits::store_time_left(Thread& thread) const {
  if (!thread.deadline) return;
  const timespec left = timespec_of(std::max(*thread.deadline - jobs_.now, Duration()));
  try {
    if (thread.call.call() == SYS_select) thread.write(thread.argument(4), timeval_of(left));
    if (thread.call.call() == SYS_pselect6) thread.write(thread.argument(4), left);
    if (thread.call.call() == SYS_ppoll) thread.write(thread.argument(2), left);
  } catch (const BadAddress&) {
    return;  // the kernel also accepts a timeout in read-only memory
  }
}

// From SO_RCVTIMEO or SO_SNDTIMEO.
std::optional<Instant> Waits::socket_deadline(Thread& thread) {
  const short direction = direction_of(thread.call.call());
  if (direction == 0 ||
      !S_ISSOCK(jobs_.descriptors.file_of(thread, thread.int_argument(0)).st_mode))
    return {};
  if (thread.retrying) return thread.deadline;
  const int option = direction == POLLIN ? SO_RCVTIMEO : SO_SNDTIMEO;
  const Duration timeout = duration_of(timespec_of(socket_option<timeval>(thread, option)));
  return timeout > Duration() ? std::optional(jobs_.now + timeout) : std::nullopt;
}

void Waits::finish_or_wait(Thread& thread, long result, std::optional<Instant> deadline) {
  if (result == -EAGAIN || Call::would_block(result)) jobs_.polled = true;
  if (result == -EAGAIN) thread.polling += cost_of_poll;
  if (!Call::would_block(result)) return thread.answer(result);
  if (thread.call.call() == SYS_open || thread.call.call() == SYS_openat)
    jobs_.report("waits to open a named pipe, which ends only if the other end does not wait too");
  thread.interrupted = result == restart_block ? restart_no_handler : result;
  jobs_.scheduler.suspend(thread, Wait::kernel, deadline ? deadline : socket_deadline(thread));
}

void Waits::time_out(Thread& thread) {
  const bool in_call = !thread.is_held_back();
  thread.wait = Wait::none;
  if (!in_call) return;
  if (direction_of(thread.call.call()) != 0)
    return thread.answer(thread.written > 0 ? static_cast<long>(thread.written) : -EAGAIN);
  store_time_left(thread);
  switch (thread.call.call()) {
    case SYS_futex: return thread.answer(-ETIMEDOUT);
    case SYS_semtimedop:
    case SYS_rt_sigtimedwait: return thread.answer(-EAGAIN);
    case SYS_select:
    case SYS_pselect6: try { clear_select_arguments(thread);
      } catch (const BadAddress&) {
        return thread.answer(-EFAULT);
      }
  }
  thread.answer(0);
}

}  // namespace lockstep::sim::supervisor

#endif
