#include "sim/hosted/supervisor/jobs.hpp"
#ifdef __x86_64__

#include <fcntl.h>
#include <sys/resource.h>
#include <sys/signalfd.h>
#include <sys/syscall.h>
#include <sys/wait.h>

#include <cerrno>
#include <utility>

namespace lockstep::sim::supervisor {

// Virtual ids start above the kernel's limit, so that they never name a real process.
constexpr std::int64_t least_virtual_id = 5'000'000, greatest_first_id = 90'000'000;

ProcessIds::ProcessIds(Jobs& jobs)
    : jobs_(jobs),
      first_virtual_id_(
          static_cast<pid_t>(jobs.entropy.random().between(least_virtual_id, greatest_first_id))) {}

void ProcessIds::add(pid_t real) {
  virtual_ids_[real] = first_virtual_id_ + static_cast<pid_t>(real_ids_.size());
  real_ids_.push_back(real);
}

// Every process outside the program appears as the parent of the first process.
pid_t ProcessIds::virtual_id(pid_t real) const {
  const auto found = virtual_ids_.find(real);
  return found == virtual_ids_.end() ? first_virtual_id_ - 1 : found->second;
}

// A negative id names a process group. The C library also knows the real ids of its threads.
pid_t ProcessIds::real_id(pid_t seen) const {
  const auto index = static_cast<std::size_t>(std::abs(long{seen}) - first_virtual_id_);
  if (index >= real_ids_.size()) return seen;
  return seen < 0 ? -real_ids_[index] : real_ids_[index];
}

long ProcessIds::attempt_with_real_ids(Thread& thread, std::initializer_list<int> arguments) {
  Registers call = thread.call;
  for (const int index : arguments)
    call.argument(index) = static_cast<Address>(real_id(thread.int_argument(index)));
  thread.set(call);
  return jobs_.execution.attempt(thread);
}

void ProcessIds::add_id_calls(CallTable& table) {
  table.add(
      {SYS_prlimit64, SYS_sched_getparam, SYS_sched_setparam, SYS_sched_getscheduler,
       SYS_sched_setscheduler, SYS_sched_getattr, SYS_sched_setattr, SYS_sched_rr_get_interval,
       SYS_get_robust_list, SYS_process_vm_readv, SYS_process_vm_writev},
      [](Supervisor& self, Thread& thread) {
        if (thread.argument(0) != 0)
          thread.answer(self.jobs().ids.attempt_with_real_ids(thread, {0}));
      });
  table.add({SYS_getpriority, SYS_setpriority, SYS_ioprio_get, SYS_ioprio_set},
            [](Supervisor& self, Thread& thread) {
              thread.answer(self.jobs().ids.attempt_with_real_ids(thread, {1}));
            });
  table.add({SYS_rt_sigqueueinfo, SYS_rt_tgsigqueueinfo}, [](Supervisor& self, Thread& thread) {
    thread.answer(thread.call.call() == SYS_rt_sigqueueinfo
                      ? self.jobs().ids.attempt_with_real_ids(thread, {0})
                      : self.jobs().ids.attempt_with_real_ids(thread, {0, 1}));
    self.jobs().signals_pending = true;
  });
  table.add({SYS_setsid}, [](Supervisor& self, Thread& thread) {
    const long id = self.jobs().execution.attempt(thread);
    thread.answer(id < 0 ? id : self.jobs().ids.virtual_id(static_cast<pid_t>(id)));
  });
  table.add({SYS_fcntl},
            [](Supervisor& self, Thread& thread) { self.jobs().ids.control_file(thread); });
}

void ProcessIds::control_file(Thread& thread) {
  const int operation = thread.int_argument(1);
  if (operation == F_SETOWN) {
    jobs_.report("asks for SIGIO, which may arrive late");
    return thread.answer(attempt_with_real_ids(thread, {2}));
  }
  if (operation != F_GETLK && operation != F_GETOWN_EX && operation != F_SETLKW &&
      operation != F_OFD_SETLKW)
    return;  // this stop has another purpose
  const long result = jobs_.execution.attempt(thread);
  if (result == 0 && operation == F_GETLK) {
    auto lock = thread.read<struct flock>(thread.argument(2));
    if (lock.l_type != F_UNLCK && lock.l_pid > 0) lock.l_pid = virtual_id(lock.l_pid);
    thread.write(thread.argument(2), lock);
  }
  if (result == 0 && operation == F_GETOWN_EX) {
    auto owner = thread.read<f_owner_ex>(thread.argument(2));
    if (owner.pid > 0) owner.pid = virtual_id(owner.pid);
    thread.write(thread.argument(2), owner);
  }
  jobs_.waits.finish_or_wait(thread, result);
}

void ProcessIds::translate_sender(siginfo_t& signal) const {
  const bool from_child = signal.si_signo == SIGCHLD && signal.si_code > 0;
  if (from_child || signal.si_code == SI_USER || signal.si_code == SI_TKILL)
    signal.si_pid = virtual_id(signal.si_pid);
  if (from_child) signal.si_utime = signal.si_stime = 0;
}

// After a read() of this size, which may have been from a signalfd.
void ProcessIds::translate_signal_records(Thread& thread, long size) const {
  constexpr long record_size = sizeof(signalfd_siginfo);
  if (size <= 0 || size % record_size != 0) return;
  const std::string information = "fdinfo/" + std::to_string(thread.int_argument(0));
  if (thread.proc_file(information.c_str()).find("sigmask:") == std::string::npos) return;
  for (Address place = thread.argument(1); size > 0; size -= record_size, place += record_size) {
    auto record = thread.read<signalfd_siginfo>(place);
    if (const auto sender = static_cast<pid_t>(record.ssi_pid); virtual_ids_.contains(sender))
      record.ssi_pid = static_cast<std::uint32_t>(virtual_id(sender));
    record.ssi_utime = record.ssi_stime = 0;
    thread.write(place, record);
  }
}

void ProcessIds::wait_for_child(Thread& thread) {
  const bool is_waitid = thread.call.call() == SYS_waitid;
  if (is_waitid && (thread.argument(3) & (WSTOPPED | WCONTINUED)) != 0)
    jobs_.report_refusal("calls waitid for stopped processes, which is not supported");
  for (const Thread& child : jobs_.threads) {
    std::optional<int>& status = child.group->unreported_status;
    if (is_waitid || !status || child.parent_id != thread.process_id) continue;
    const pid_t id = virtual_id(child.process_id);
    const int option = child.group->stopped ? WUNTRACED : WCONTINUED;
    if ((thread.int_argument(0) > 0 && thread.int_argument(0) != id) ||
        (thread.int_argument(2) & option) == 0)
      continue;
    thread.write(thread.argument(1), *std::exchange(status, {}));
    return thread.answer(id);
  }
  const long result = attempt_with_real_ids(thread, {is_waitid ? 1 : 0});
  if (is_waitid && result == 0 && thread.argument(2) != 0) {
    auto child = thread.read<siginfo_t>(thread.argument(2));
    if (child.si_pid != 0) translate_sender(child);
    thread.write(thread.argument(2), child);
  }
  if (result >= 0) thread.write(thread.argument(is_waitid ? 4 : 3), rusage{});
  jobs_.waits.finish_or_wait(thread, result > 0 ? virtual_id(static_cast<pid_t>(result)) : result);
}

}  // namespace lockstep::sim::supervisor

#endif
