#include "sim/hosted/supervisor/jobs.hpp"
#ifdef __x86_64__

#include <fcntl.h>
#include <sys/ptrace.h>
#include <sys/syscall.h>
#include <sys/wait.h>

#include <cerrno>
#include <cstring>

namespace lockstep::sim::supervisor {
namespace {

// A thread that computes this long may be spinning on a variable that another thread has to set.
constexpr Duration first_preemption = seconds(1);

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

// Returns the status of the running thread's next stop. Throws ThreadDied or Stuck.
int Execution::await_stop(Thread& thread, std::optional<Duration> patience) {
  Duration cpu_before, blocked;
  thread.at_entry = thread.passed = false;
  for (int ticks = 0;; ++ticks) {
    int status = 0;
    const pid_t found = waitpid(thread.id, &status, __WALL);
    if (jobs_.readings.count_readings(
            thread)) {  // a reading of the clock ends a computation, like any call
      ticks = 0;
      blocked = Duration();
    }
    if (found == thread.id) {
      jobs_.readings.end_grant();
      if (WIFSTOPPED(status)) return status;
      jobs_.lifecycle.note_death(thread, status);
      throw ThreadDied();
    }
    if (found == 0) errno = EINTR;  // see Host::Ticking
    if (errno == ECHILD && thread.id != thread.process_id) {
      thread.id = thread.process_id;  // exec gives a thread the id of its process
    } else if (errno != EINTR) {
      throw_errno("cannot wait for a supervised thread");
    } else if (jobs_.hooks.is_cancelled && jobs_.hooks.is_cancelled()) {
      throw Stuck{"was interrupted"};
    } else if (ticks == 0) {
      cpu_before = cpu_time(thread.process_id);
      watch_pace(thread.process_id, cpu_before);
    } else if (const char state = thread.state(); state == 'R') {
      const Duration used = cpu_time(thread.process_id) - cpu_before;
      if (patience && used >= *patience) {
        ++interruptions_;
        thread.interrupt();
      } else {
        watch_computation(thread, used);
      }
    } else {
      // An exec or a fatal signal completes only after the other threads have been reaped.
      for (Thread& other : jobs_.threads) {
        if (other.process_id == thread.process_id && other.id != other.process_id &&
            &other != &thread)
          jobs_.lifecycle.reap(other, WNOHANG);
      }
      if (state == 'S') blocked = blocked + Host::tick;
      if (blocked <= jobs_.command.cpu_limit) continue;
      const std::string call = thread.proc_file("syscall");
      throw Stuck{"is blocked in system call " + call.substr(0, call.find(' ')) +
                  ", which is not supported in virtual time" + advice(false)};
    }
  }
}

// What the user can do about a stuck program. Only Maelstrom's tests can run in real time.
std::string Execution::advice(bool about_limit) const {
  if (!about_limit) return jobs_.is_server ? "" : "; use --real-time";
  return std::string("; unless that is an endless loop, raise ") +
         (jobs_.is_server ? "config.cpu_limit" : "--cpu-limit or use --real-time");
}

// Detects an endless loop that makes a system call now and then, such as for a garbage collection.
// Virtual time then advances, but too slowly for the run to end.
void Execution::watch_pace(pid_t process, Duration cpu_total) {
  if (jobs_.now - pace_since_ >= seconds(1)) {
    pace_since_ = jobs_.now;
    pace_cpu_.clear();
  }
  const Duration limit = jobs_.command.cpu_limit * 4;
  if (cpu_total - pace_cpu_.try_emplace(process, cpu_total).first->second <= limit) return;
  throw Stuck{"computed for " + to_text(limit) + " within one virtual second" + advice(true),
              false};
}

// `used` is the processor time since the thread's latest intercepted call.
void Execution::watch_computation(Thread& thread, Duration used) {
  if (spun_ + used > jobs_.command.cpu_limit)
    throw Stuck{
        "computed for " + to_text(jobs_.command.cpu_limit) + " without waiting" + advice(true),
        false};
  if (!jobs_.preemptions.has_siblings(thread) || thread.polling >= pause_at) return;
  if (used < (thread.preempted ? Host::tick / 2 : first_preemption)) return;
  spun_ = spun_ + used;
  jobs_.step.repeatable = false;
  jobs_.report(
      "has a thread that computed without a system call and was preempted in real time, so the "
      "run may not repeat");
  // The thread may be spinning on a lock whose holder was preempted.
  jobs_.preemptions.switch_off();
  thread.preempted = true;
  thread.polling = pause_at;
  thread.pause = Host::tick / 4;
  thread.interrupt();
}

// Lets the kernel execute the thread's call without blocking, and returns the result.
long Execution::attempt(Thread& thread) {
  thread.interrupt();
  thread.resume();
  await_stop(thread);
  return thread.registers().result();
}

// The same for a call that cannot block. Some calls do less if an interrupt is pending.
long Execution::complete(Thread& thread) {
  thread.resume_until_call();
  await_stop(thread);
  return thread.registers().result();
}

// Executes any call in place of the thread's own, even if that one has been attempted already.
long Execution::attempt_as(Thread& thread, const Registers& call) {
  if (!thread.at_entry) {
    const std::uint64_t blocked = thread.exchange_blocked_signals(~std::uint64_t{0});
    thread.set(thread.call.repeating());
    do thread.resume();
    while (await_stop(thread) >> 16 != PTRACE_EVENT_SECCOMP);
    thread.exchange_blocked_signals(blocked);
  }
  jobs_.descriptors.note_descriptor_change(call);
  jobs_.descriptors.forget_closed_files(thread, call);
  thread.set(call);
  const long number = call.call();
  if (number != SYS_sendfile && number != SYS_splice && number != SYS_tee)
    return may_block(number) ? attempt(thread) : complete(thread);
  // These three move nothing while an interrupt is pending.
  const auto descriptor = [&](int index) {
    return jobs_.descriptors.copy_descriptor(thread,
                                             static_cast<int>(Registers(call).argument(index)));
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

// REQUIRES: the thread is not in a system call, and the filter does not intercept this call.
long Execution::inject_call(Thread& thread, long number, std::initializer_list<Address> arguments) {
  constexpr std::uint64_t syscall_instruction = 0x050f, all_signals = ~std::uint64_t{0};
  const Registers original = thread.registers();
  const std::optional<std::uint64_t> code = thread.exchange_code(original.rip, syscall_instruction);
  if (!code) return -EFAULT;
  const std::uint64_t blocked = thread.exchange_blocked_signals(all_signals);
  Registers call = original.returning(number);
  for (int index = 0; const Address argument : arguments) call.argument(index++) = argument;
  thread.set(call);
  for (int stops = 0; stops < 2; ++stops) {  // at the entry and the exit of the call
    int status = 0;
    do {
      thread.resume_until_call();
      status = await_stop(thread);
    } while (WSTOPSIG(status) == SIGSTOP || status >> 16 == PTRACE_EVENT_STOP);
  }
  const long result = thread.registers().result();
  thread.exchange_code(original.rip, *code);
  thread.exchange_blocked_signals(blocked);
  thread.set(original);
  return result;
}

Address Execution::lend(const Thread& thread, const void* bytes, std::size_t size) {
  if (thread.group->vdso == 0)
    throw Stuck{"needs System V shared memory, which this host refuses; see ipcs -l"};
  check(size <= Vdso::spare_size - lent_, "the arguments of a call fit into the shared memory");
  const std::size_t offset = Vdso::spare_offset + lent_;
  if (size > 0) std::memcpy(jobs_.vdso.start() + offset, bytes, size);
  lent_ += (size + 15) / 16 * 16;
  return thread.group->vdso + offset;
}

}  // namespace lockstep::sim::supervisor

#endif
