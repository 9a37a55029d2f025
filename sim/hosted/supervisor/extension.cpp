// Hands system calls to the simulated network and disk.
#include "sim/hosted/supervisor/supervisor.hpp"
#ifdef __x86_64__

#include <fcntl.h>
#include <sys/ptrace.h>
#include <sys/syscall.h>
#include <unistd.h>

#include <cerrno>
#include <cstring>

namespace lockstep::sim::supervisor {
namespace {

bool may_block(long call) {
  switch (call) {
    case SYS_connect:
    case SYS_open:
    case SYS_openat:
    case SYS_preadv2:
    case SYS_pwritev2:
    case SYS_vmsplice:
    case SYS_flock:
    case SYS_fcntl:
    case SYS_poll:
    case SYS_ppoll:
    case SYS_select:
    case SYS_pselect6:
    case SYS_epoll_wait:
    case SYS_epoll_pwait:
    case SYS_epoll_pwait2: return true;
    default: return direction_of(call) != 0;
  }
}

// Sets O_NONBLOCK on a copy of a descriptor while it exists.
class Unblocked {
 public:
  explicit Unblocked(Descriptor file)
      : file_(std::move(file)), flags_(fcntl(file_.get(), F_GETFL)) {
    fcntl(file_.get(), F_SETFL, flags_ | O_NONBLOCK);
  }
  ~Unblocked() { fcntl(file_.get(), F_SETFL, flags_); }
  // Whether the program would have waited for this descriptor.
  [[nodiscard]] bool blocks(short events) const {
    pollfd ready{file_.get(), events, 0};
    return (flags_ & O_NONBLOCK) == 0 && ::poll(&ready, 1, 0) == 0;
  }

 private:
  Descriptor file_;
  int flags_;
};

}  // namespace

class Supervisor::HandedCall final : public Call {
 public:
  HandedCall(Supervisor& supervisor, Thread& thread) : self_(supervisor), thread_(thread) {}

  long number() const override { return thread_.call.call(); }
  Address argument(int index) const override { return thread_.argument(index); }
  const Tracee& thread() const override { return thread_; }
  pid_t virtual_id(pid_t real) const override { return self_.virtual_id(real); }
  Instant now() const override { return self_.clock_; }
  Duration wall_clock() const override {
    return self_.origin_of(CLOCK_REALTIME) + self_.clock_.since_start();
  }
  bool is_retry() const override { return thread_.retrying; }
  std::optional<Instant> deadline() const override {
    return thread_.retrying ? thread_.deadline : std::nullopt;
  }
  const OpenFile* file(int descriptor) override { return self_.open_file(thread_, descriptor); }
  std::string text(Address from) const override { return thread_.read_text(from); }
  Address lend(const void* bytes, std::size_t size) override {
    return self_.lend(thread_, bytes, size);
  }

  long attempt() override { return self_.attempt_as(thread_, thread_.call); }
  long attempt_as(long number, std::initializer_list<Address> arguments) override {
    Registers call = thread_.call;
    call.orig_rax = static_cast<Address>(number);
    for (int index = 0; const Address argument : arguments) call.argument(index++) = argument;
    return self_.attempt_as(thread_, call);
  }

  void answer(long result) override {
    if (result == -EAGAIN) thread_.polling += cost_of_write;
    thread_.answer(result);
  }
  void answer_at(Instant time, long result) override {
    thread_.answer(result);
    if (time > self_.clock_) self_.suspend(thread_, Wait::device, time);
  }
  void pass() override {
    if (!thread_.at_entry) return answer(attempt());
    thread_.passed = number() != SYS_execve && number() != SYS_execveat;
    if (thread_.passed) return;
    // An exec has a stop of its own, so nothing may hold the thread back before it.
    thread_.polling = 0;
    self_.calls_in_step_ = std::min(self_.calls_in_step_, most_calls_in_step - 1);
  }
  void pass_with(int index, Address value) override {
    Registers call = thread_.call;
    call.argument(index) = value;
    thread_.set(call);
    pass();
  }
  void block(std::optional<Instant> deadline, bool interruptible) override {
    thread_.in_extension = true;
    thread_.interruptible = interruptible;
    thread_.interrupted = deadline ? -EINTR : restart_sys;
    if (deadline) deadline = std::max(*deadline, self_.clock_ + reading_time);
    self_.suspend(thread_, Wait::kernel, deadline);
  }
  void block_after(long done, std::optional<Instant> deadline) override {
    block(deadline, true);
    thread_.interrupted = done;
  }
  void finish(long result) override { self_.finish_or_wait(thread_, result); }

  void report(std::string unmodelled) override { self_.report(std::move(unmodelled)); }
  void raise(int signal) override {
    syscall(SYS_tgkill, thread_.process_id, thread_.id, signal);
    self_.signals_pending_ = true;
  }

 private:
  Supervisor& self_;
  Thread& thread_;
};

bool Supervisor::offer_to_extensions(Thread& thread) {
  HandedCall call(*this, thread);
  const auto number = static_cast<std::size_t>(call.number());
  for (const auto& [extension, calls] : extensions_)
    if (number < calls.size() && calls[number] && extension->handle(call)) return true;
  return false;
}

// Returns whether a blocked call may now complete.
bool Supervisor::settle_extensions() {
  if (std::exchange(settled_at_, changes_) == changes_) return false;
  bool woken = false;
  for (const Installed& installed : extensions_) {
    installed.extension->settle(clock_);
    woken = installed.extension->take_wake() || woken;
  }
  if (woken) ++changes_;
  return woken;
}

// Executes any call in place of the thread's own, even if that one has been attempted already.
long Supervisor::attempt_as(Thread& thread, const Registers& call) {
  if (!thread.at_entry) {
    const std::uint64_t blocked = thread.exchange_blocked_signals(~std::uint64_t{0});
    thread.set(thread.call.repeating());
    do thread.resume();
    while (await_stop(thread) >> 16 != PTRACE_EVENT_SECCOMP);
    thread.exchange_blocked_signals(blocked);
  }
  note_descriptor_change(call);
  forget_closed_files(thread, call);
  thread.set(call);
  const long number = call.call();
  if (number != SYS_sendfile && number != SYS_splice && number != SYS_tee)
    return may_block(number) ? attempt(thread) : complete(thread);
  // These three move nothing while an interrupt is pending.
  const auto descriptor = [&](int index) {
    return copy_descriptor(thread, static_cast<int>(Registers(call).argument(index)));
  };
  const Unblocked from(descriptor(number == SYS_sendfile ? 1 : 0));
  const Unblocked to(descriptor(number == SYS_sendfile ? 0 : number == SYS_tee ? 1 : 2));
  const long result = complete(thread);
  const bool asked_to_wait =
      number == SYS_sendfile || ((number == SYS_tee ? call.r10 : call.r9) & SPLICE_F_NONBLOCK) == 0;
  const bool waits =
      result == -EAGAIN && asked_to_wait && (from.blocks(POLLIN) || to.blocks(POLLOUT));
  return waits ? restart_sys : result;
}

Address Supervisor::lend(const Thread& thread, const void* bytes, std::size_t size) {
  if (thread.group->vdso == 0)
    throw Stuck{"needs System V shared memory, which this host refuses; see ipcs -l"};
  check(size <= Vdso::spare_size - lent_, "the arguments of a call fit into the shared memory");
  const std::size_t offset = Vdso::spare_offset + lent_;
  if (size > 0) std::memcpy(vdso_.start() + offset, bytes, size);
  lent_ += (size + 15) / 16 * 16;
  return thread.group->vdso + offset;
}

void Supervisor::report(std::string unmodelled) {
  if (reported_.insert(unmodelled).second) step_.unmodelled.push_back(std::move(unmodelled));
}

}  // namespace lockstep::sim::supervisor

#endif
