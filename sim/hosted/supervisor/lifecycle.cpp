// Follows threads and processes as they start, stop and end.
#include "sim/hosted/supervisor/supervisor.hpp"
#ifdef __x86_64__

#include <sys/wait.h>

#include <algorithm>
#include <cerrno>

namespace lockstep::sim::supervisor {
namespace {

constexpr std::size_t most_threads = 4096;
// A thread that computes this long may be spinning on a variable that another thread has to set.
constexpr Duration first_preemption = seconds(1);

bool is_crash(int status) {
  const int signal = WIFSIGNALED(status) ? WTERMSIG(status) : 0;
  return signal == SIGSEGV || signal == SIGABRT || signal == SIGBUS || signal == SIGILL ||
         signal == SIGFPE;
}

}  // namespace

Supervisor::~Supervisor() {
  const AdoptOrphans adopt;
  for (const Thread& thread : threads_) {
    if (thread.wait == Wait::gone) continue;
    kill(thread.process_id, SIGKILL);
    reap_process(thread.process_id);
  }
  remove_ipc_objects();
}

Thread& Supervisor::add_thread(pid_t id, pid_t process, pid_t parent) {
  virtual_ids_[id] = first_virtual_id_ + static_cast<pid_t>(real_ids_.size());
  real_ids_.push_back(id);
  Thread& thread = threads_.emplace_back();
  thread.id = id;
  thread.process_id = process;
  thread.parent_id = parent;
  if (id == process) thread.group = std::make_shared<ThreadGroup>();
  return thread;
}

// Returns the status of the running thread's next stop. Throws ThreadDied or Stuck.
int Supervisor::await_stop(Thread& thread) {
  Duration cpu_before, blocked;
  thread.at_entry = thread.passed = false;
  for (int ticks = 0;; ++ticks) {
    int status = 0;
    const pid_t found = waitpid(thread.id, &status, __WALL);
    if (count_readings(thread)) {  // a reading of the clock ends a computation, like any call
      ticks = 0;
      blocked = Duration();
    }
    if (found == thread.id) {
      granted_readings_ = 0;
      if (WIFSTOPPED(status)) return status;
      note_death(thread, status);
      throw ThreadDied();
    }
    if (found == 0) errno = EINTR;  // see Host::Ticking
    if (errno == ECHILD && thread.id != thread.process_id) {
      thread.id = thread.process_id;  // exec gives a thread the id of its process
    } else if (errno != EINTR) {
      throw_errno("cannot wait for a supervised thread");
    } else if (ticks == 0) {
      cpu_before = cpu_time(thread.process_id);
      watch_pace(thread.process_id, cpu_before);
    } else if (const char state = thread.state(); state == 'R') {
      watch_computation(thread, cpu_time(thread.process_id) - cpu_before);
    } else {
      // An exec or a fatal signal completes only after the other threads have been reaped.
      for (Thread& other : threads_) {
        if (other.process_id == thread.process_id && other.id != other.process_id &&
            &other != &thread)
          reap(other, WNOHANG);
      }
      if (state == 'S') blocked = blocked + Host::tick;
      if (blocked <= cpu_limit_) continue;
      const std::string call = thread.proc_file("syscall");
      throw Stuck{"is blocked in system call " + call.substr(0, call.find(' ')) +
                  ", which is not supported in virtual time" + advice(false)};
    }
  }
}

// What the user can do about a stuck program. Only Maelstrom's tests can run in real time.
std::string Supervisor::advice(bool about_limit) const {
  if (!about_limit) return is_server_ ? "" : "; use --real-time";
  return std::string("; unless that is an endless loop, raise ") +
         (is_server_ ? "config.cpu_limit" : "--cpu-limit or use --real-time");
}

// Detects an endless loop that makes a system call now and then, such as for a garbage collection.
// Virtual time then advances, but too slowly for the run to end.
void Supervisor::watch_pace(pid_t process, Duration cpu_total) {
  if (clock_ - pace_since_ >= seconds(1)) {
    pace_since_ = clock_;
    pace_cpu_.clear();
  }
  const Duration limit = cpu_limit_ * 4;
  if (cpu_total - pace_cpu_.try_emplace(process, cpu_total).first->second <= limit) return;
  throw Stuck{"computed for " + to_text(limit) + " within one virtual second" + advice(true)};
}

// `used` is the processor time since the thread's latest intercepted call.
void Supervisor::watch_computation(Thread& thread, Duration used) {
  if (spun_ + used > cpu_limit_)
    throw Stuck{"computed for " + to_text(cpu_limit_) + " without waiting" + advice(true)};
  if (!has_siblings(thread) || thread.polling >= pause_at) return;
  if (used < (thread.preempted ? Host::tick / 2 : first_preemption)) return;
  spun_ = spun_ + used;
  step_.repeatable = false;
  report(
      "has a thread that computed without a system call and was preempted in real time, so the "
      "run may not repeat");
  preemption_ = {};  // the thread may be spinning on a lock whose holder was preempted
  thread.preempted = true;
  thread.polling = pause_at;
  thread.pause = Host::tick / 4;
  thread.interrupt();
}

// Lets the kernel execute the thread's call without blocking, and returns the result.
long Supervisor::attempt(Thread& thread) {
  thread.interrupt();
  thread.resume();
  await_stop(thread);
  return thread.registers().result();
}

// The same for a call that cannot block. Some calls do less if an interrupt is pending.
long Supervisor::complete(Thread& thread) {
  thread.resume_until_call();
  await_stop(thread);
  return thread.registers().result();
}

void Supervisor::on_clone(Thread& thread, bool is_vfork) {
  const pid_t id = thread.new_child();
  const bool is_process = Tracee{id}.process() != thread.process_id;
  Thread& child = is_process ? add_thread(id, id, thread.process_id)
                             : add_thread(id, thread.process_id, thread.parent_id);
  if (is_process) {
    child.group->vdso = thread.group->vdso;
    child.group->go_call_site = thread.group->go_call_site;
  } else {
    child.group = thread.group;
  }
  child.traps_cpuid = thread.traps_cpuid;
  await_stop(child);
  if (threads_.size() > most_threads)
    throw Stuck{"has more than " + std::to_string(most_threads) + " threads and processes"};
  if (!is_process) step_.started_thread = true;
  if (is_process) thread.forked = id;
  if (is_vfork) suspend(thread, Wait::vfork, std::nullopt);
}

void Supervisor::on_exec(Thread& thread) {
  for (Thread& other : threads_) {
    if (other.process_id == thread.process_id && &other != &thread) other.wait = Wait::gone;
  }
  release_vfork_parent(thread.id);
  note_streams_closed_on_exec(thread);
  ThreadGroup& group = *thread.group;
  forget_files(group);
  group.go_call_site.reset();
  group.vdso = 0;
  group.go_monitor = group.early_calls = 0;
  group.has_random_device.reset();
  group.is_go = is_server_ && is_go_program(thread);
  attempt(thread);  // completes the exec
  try {
    rewrite_auxiliary_vector(thread);
    if (facts_ != nullptr) hide_random_instructions(thread);
  } catch (const BadAddress&) {
    throw Stuck{"is not a readable 64-bit program, which virtual time requires"};
  }
}

void Supervisor::release_vfork_parent(pid_t child) {
  for (Thread& thread : threads_) {
    if (thread.wait == Wait::vfork && thread.forked == child) thread.wait = Wait::none;
  }
}

void Supervisor::exit_thread(Thread& thread) {
  thread.resume();
  const auto is_sibling = [&](const Thread& other) {
    return other.process_id == thread.process_id && &other != &thread && other.is_alive();
  };
  if (std::none_of(threads_.begin(), threads_.end(), is_sibling)) throw ThreadDied();
  if (thread.id == thread.process_id) {
    while (thread.state() != 'Z') sched_yield();  // waitpid() would wait for the whole process
    suspend(thread, Wait::zombie, std::nullopt);
  } else {
    reap(thread);
  }
  wake_changed_futexes(thread);
}

void Supervisor::reap(Thread& thread, int options) {
  while (thread.wait != Wait::gone) {
    int status = 0;
    const pid_t found = waitpid(thread.id, &status, __WALL | options);
    if (found == 0 && options == WNOHANG) return;
    if (found == 0 || (found < 0 && errno == EINTR)) continue;
    if (found < 0 || !WIFSTOPPED(status)) note_death(thread, status);
  }
}

// REQUIRES: the process is exiting. The kernel reports its first thread last.
void Supervisor::reap_process(pid_t process) {
  for (const bool first : {false, true}) {
    for (Thread& thread : threads_) {
      if (thread.process_id == process && (thread.id == process) == first) reap(thread);
    }
  }
}

void Supervisor::note_death(Thread& thread, int status) {
  thread.wait = Wait::gone;
  ++changes_;
  if (thread.id != thread.process_id) return;
  signals_pending_ = true;  // SIGCHLD
  release_vfork_parent(thread.id);
  forget_files(*thread.group);
  wake_changed_futexes(thread);
  for (Thread& other : threads_)
    if (other.parent_id == thread.id) other.parent_id = 0;
  const pid_t id = virtual_id(thread.id);
  std::erase_if(timers_, [&](const auto& timer) { return std::get<0>(timer.first) == id; });
  // A wrapper may leave the real program running in the background.
  const bool others_live = std::any_of(threads_.begin(), threads_.end(),
                                       [](const Thread& other) { return other.is_alive(); });
  const std::string& command = thread.group->command;
  const bool daemon_crashed = is_server_ && thread.parent_id == 0 && is_crash(status);
  if (others_live && !daemon_crashed && (command.empty() || status == 0)) return;
  step_.state = Step::State::exited;
  step_.reason = exit_text(status);
  if (has_companions_ && !command.empty()) step_.reason += " (" + command + ")";
}

}  // namespace lockstep::sim::supervisor

#endif
