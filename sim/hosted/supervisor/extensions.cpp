#include "sim/hosted/supervisor/jobs.hpp"
#ifdef __x86_64__

#include <sys/syscall.h>
#include <unistd.h>

#include <cerrno>

namespace lockstep::sim::supervisor {

class Extensions::HandedCall final : public Call {
 public:
  HandedCall(Jobs& jobs, Thread& thread) : jobs_(jobs), thread_(thread) {}

  long number() const override { return thread_.call.call(); }
  Address argument(int index) const override { return thread_.argument(index); }
  const Tracee& thread() const override { return thread_; }
  pid_t virtual_id(pid_t real) const override { return jobs_.ids.virtual_id(real); }
  Instant now() const override { return jobs_.now; }
  Duration wall_clock() const override {
    return jobs_.clocks.origin_of(CLOCK_REALTIME) + jobs_.now.since_start();
  }
  bool is_retry() const override { return thread_.retrying; }
  std::optional<Instant> deadline() const override {
    return thread_.retrying ? thread_.deadline : std::nullopt;
  }
  const OpenFile* file(int descriptor) override {
    return jobs_.descriptors.open_file(thread_, descriptor);
  }
  std::string text(Address from) const override { return thread_.read_text(from); }
  Address lend(const void* bytes, std::size_t size) override {
    return jobs_.execution.lend(thread_, bytes, size);
  }

  long attempt() override { return jobs_.execution.attempt_as(thread_, thread_.call); }
  long attempt_as(long number, std::initializer_list<Address> arguments) override {
    Registers call = thread_.call;
    call.orig_rax = static_cast<Address>(number);
    for (int index = 0; const Address argument : arguments) call.argument(index++) = argument;
    return jobs_.execution.attempt_as(thread_, call);
  }

  void answer(long result) override {
    if (result == -EAGAIN) thread_.polling += cost_of_write;
    thread_.answer(result);
  }
  void answer_at(Instant time, long result) override {
    thread_.answer(result);
    if (time > jobs_.now) jobs_.scheduler.suspend(thread_, Wait::device, time);
  }
  void pass() override {
    if (!thread_.at_entry) return answer(attempt());
    thread_.passed = number() != SYS_execve && number() != SYS_execveat;
    if (thread_.passed) return;
    // An exec has a stop of its own, so nothing may hold the thread back before it.
    thread_.polling = 0;
    jobs_.calls_in_step = std::min(jobs_.calls_in_step, most_calls_in_step - 1);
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
    if (deadline) deadline = std::max(*deadline, jobs_.now + reading_time);
    jobs_.scheduler.suspend(thread_, Wait::kernel, deadline);
  }
  void block_after(long done, std::optional<Instant> deadline) override {
    block(deadline, true);
    thread_.interrupted = done;
  }
  void finish(long result) override { jobs_.waits.finish_or_wait(thread_, result); }

  void report(std::string unmodelled) override { jobs_.report(std::move(unmodelled)); }
  void note_gap(std::string gap) override { jobs_.step.gaps.insert(std::move(gap)); }
  void raise(int signal) override {
    syscall(SYS_tgkill, thread_.process_id, thread_.id, signal);
    jobs_.signals_pending = true;
  }

 private:
  Jobs& jobs_;
  Thread& thread_;
};

Extensions::Extensions(Jobs& jobs) : jobs_(jobs) {
  for (Extension* const extension : {jobs.network, jobs.disk}) {
    if (extension == nullptr) continue;
    Installed& installed = extensions_.emplace_back(Installed{extension, {}});
    for (const long number : extension->calls())
      installed.calls.set(static_cast<std::size_t>(number));
  }
}

void Extensions::begin_step() {
  settled_at_.reset();
  for (const Installed& installed : extensions_)
    if (installed.extension->take_wake()) ++jobs_.changes;
}

bool Extensions::offer_to_extensions(Thread& thread) {
  HandedCall call(jobs_, thread);
  const auto number = static_cast<std::size_t>(call.number());
  for (const auto& [extension, calls] : extensions_) {
    if (number >= calls.size() || !calls[number] || !extension->handle(call)) continue;
    if (extension->take_end_of_step()) jobs_.step.wake = jobs_.now + reading_time;
    return true;
  }
  return false;
}

// Returns whether a blocked call may now complete.
bool Extensions::settle_extensions() {
  if (std::exchange(settled_at_, jobs_.changes) == jobs_.changes) return false;
  bool woken = false;
  for (const Installed& installed : extensions_) {
    installed.extension->settle(jobs_.now);
    woken = installed.extension->take_wake() || woken;
  }
  if (woken) ++jobs_.changes;
  return woken;
}

}  // namespace lockstep::sim::supervisor

#endif
