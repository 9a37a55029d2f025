#include "sim/hosted/supervisor/jobs.hpp"
#ifdef __x86_64__

#include <sys/wait.h>

#include <algorithm>
#include <cerrno>
#include <cstring>

namespace lockstep::sim::supervisor {
namespace {

constexpr std::size_t most_threads = 4096;

// Continues the exit_text() of a process whose handler has ended it.
std::string handler_text(int status, const Crash* crash) {
  if (crash == nullptr || (WIFSIGNALED(status) && WTERMSIG(status) == crash->signal)) return "";
  return " after signal " + std::to_string(crash->signal) + " (" + strsignal(crash->signal) + ")";
}

}  // namespace

void Lifecycle::kill_all() {
  const AdoptOrphans adopt;
  for (const Thread& thread : jobs_.threads) {
    if (thread.wait == Wait::gone) continue;
    kill(thread.process_id, SIGKILL);
    reap_process(thread.process_id);
  }
}

Thread& Lifecycle::add_thread(pid_t id, pid_t process, pid_t parent) {
  jobs_.ids.add(id);
  Thread& thread = jobs_.threads.emplace_back();
  thread.id = id;
  thread.process_id = process;
  thread.parent_id = parent;
  if (id == process) thread.group = std::make_shared<ThreadGroup>();
  return thread;
}

void Lifecycle::on_clone(Thread& thread, bool is_vfork) {
  const pid_t id = thread.new_child();
  const bool is_process = Tracee{id}.process() != thread.process_id;
  Thread& child = is_process ? add_thread(id, id, thread.process_id)
                             : add_thread(id, thread.process_id, thread.parent_id);
  if (is_process) {
    jobs_.trap_signals.note_fork(thread.process_id, id);
    child.group->name = thread.group->name;
    child.group->origin = thread.group->origin;
    child.group->vdso = thread.group->vdso;
    child.group->go_call_site = thread.group->go_call_site;
  } else {
    child.group = thread.group;
  }
  child.traps_cpuid = thread.traps_cpuid;
  jobs_.execution.await_stop(child);
  if (jobs_.threads.size() > most_threads)
    throw Stuck{"has more than " + std::to_string(most_threads) + " threads and processes"};
  if (!is_process) jobs_.step.started_thread = true;
  if (is_process) thread.forked = id;
  if (is_vfork) jobs_.scheduler.suspend(thread, Wait::vfork, std::nullopt);
}

void Lifecycle::on_exec(Thread& thread) {
  for (Thread& other : jobs_.threads) {
    if (other.process_id == thread.process_id && &other != &thread) other.wait = Wait::gone;
  }
  release_vfork_parent(thread.id);
  jobs_.trap_signals.note_exec(thread.process_id);
  jobs_.crashes.take(thread.process_id);
  jobs_.descriptors.note_streams_closed_on_exec(thread);
  ThreadGroup& group = *thread.group;
  jobs_.descriptors.forget_files(group);
  group.name = thread.proc_file("comm");
  if (group.name.ends_with('\n')) group.name.pop_back();
  group.go_call_site.reset();
  group.vdso = 0;
  group.go_monitor = group.early_calls = 0;
  group.has_random_device.reset();
  group.is_go = jobs_.is_server && jobs_.go_monitor.is_go_program(thread);
  jobs_.execution.attempt(thread);  // completes the exec
  try {
    jobs_.entropy.rewrite_auxiliary_vector(thread);
    if (jobs_.facts != nullptr) jobs_.entropy.hide_random_instructions(thread);
  } catch (const BadAddress&) {
    throw Stuck{"is not a readable 64-bit program, which virtual time requires"};
  }
}

void Lifecycle::release_vfork_parent(pid_t child) {
  for (Thread& thread : jobs_.threads) {
    if (thread.wait == Wait::vfork && thread.forked == child) thread.wait = Wait::none;
  }
}

void Lifecycle::exit_thread(Thread& thread) {
  thread.resume();
  const auto is_sibling = [&](const Thread& other) {
    return other.process_id == thread.process_id && &other != &thread && other.is_alive();
  };
  if (std::none_of(jobs_.threads.begin(), jobs_.threads.end(), is_sibling)) throw ThreadDied();
  if (thread.id == thread.process_id) {
    while (thread.state() != 'Z') sched_yield();  // waitpid() would wait for the whole process
    jobs_.scheduler.suspend(thread, Wait::zombie, std::nullopt);
  } else {
    reap(thread);
  }
  jobs_.futexes.wake_changed_futexes(thread);
}

void Lifecycle::reap(Thread& thread, int options) {
  while (thread.wait != Wait::gone) {
    int status = 0;
    const pid_t found = waitpid(thread.id, &status, __WALL | options);
    if (found == 0 && options == WNOHANG) return;
    if (found == 0 || (found < 0 && errno == EINTR)) continue;
    if (found < 0 || !WIFSTOPPED(status)) note_death(thread, status);
  }
}

// REQUIRES: the process is exiting. The kernel reports its first thread last.
void Lifecycle::reap_process(pid_t process) {
  for (const bool first : {false, true}) {
    for (Thread& thread : jobs_.threads) {
      if (thread.process_id == process && (thread.id == process) == first) reap(thread);
    }
  }
}

void Lifecycle::note_death(Thread& thread, int status) {
  thread.wait = Wait::gone;
  ++jobs_.changes;
  if (thread.id != thread.process_id) return;
  jobs_.signals_pending = true;  // SIGCHLD
  release_vfork_parent(thread.id);
  jobs_.descriptors.forget_files(*thread.group);
  jobs_.futexes.wake_changed_futexes(thread);
  for (Thread& other : jobs_.threads)
    if (other.parent_id == thread.id) other.parent_id = 0;
  jobs_.timers.forget(jobs_.ids.virtual_id(thread.id));
  jobs_.trap_signals.forget(thread.id);
  const std::shared_ptr<const Crash> crash = jobs_.crashes.take(thread.id);
  if (thread.group->is_guest) {
    jobs_.step.guest_ended = exit_text(status);
    jobs_.step.guest_succeeded = status == 0;
    // The server may have exited while the guest ran.
    if (std::ranges::none_of(jobs_.threads, &Thread::is_alive)) note_exit(0, jobs_.step);
    return;
  }
  // A wrapper may leave the real program running in the background.
  const bool others_live = std::any_of(jobs_.threads.begin(), jobs_.threads.end(),
                                       [](const Thread& other) { return other.is_alive(); });
  const std::string& command = thread.group->command;
  const int signal = crash ? crash->signal : WIFSIGNALED(status) ? WTERMSIG(status) : 0;
  const bool has_crashed = jobs_.is_server && is_crash_signal(signal);
  const bool daemon_crashed = has_crashed && thread.parent_id == 0;
  if (others_live && !daemon_crashed && (command.empty() || status == 0)) {
    if (has_crashed && signal != thread.group->signal_from_other) {
      jobs_.step.crashes.push_back(thread.group->name + ", which " + exit_text(status) +
                                   handler_text(status, crash.get()));
      jobs_.step.crash_signals.push_back(signal);
      jobs_.step.crash_details.push_back(crash);
    }
    return;
  }
  note_exit(status, jobs_.step);
  jobs_.step.reason += handler_text(status, crash.get());
  jobs_.step.fatal_crash = crash;
  if (!jobs_.command.companions.empty() && !command.empty())
    jobs_.step.reason += " (" + command + ")";
}

}  // namespace lockstep::sim::supervisor

#endif
