#include "sim/hosted/supervisor/jobs.hpp"
#ifdef __x86_64__

#include <sys/mman.h>
#include <sys/ptrace.h>
#include <sys/syscall.h>
#include <sys/wait.h>

#include <algorithm>
#include <cerrno>

namespace lockstep::sim::supervisor {
namespace {

// Shorter waits end within the step. Language runtimes make many of them.
constexpr Duration lookahead = microseconds(100);
constexpr Duration shortest_pause = microseconds(10), longest_pause = milliseconds(10);
// In place of a signal: the thread goes on as if it had not stopped, and the stop is not counted.
constexpr int uncounted_stop = -1;

}  // namespace

Scheduler::Scheduler(Jobs& jobs) : jobs_(jobs), schedule_(mix_seed(jobs.seed, 2)) {}

Step Scheduler::step(Instant now, std::string_view input) {
  const Host::Ticking ticking(*jobs_.host);
  jobs_.now = std::max(jobs_.now, now);
  jobs_.calls_in_step = 0;
  jobs_.clocks.follow_wall_clock();
  jobs_.extensions.begin_step();
  jobs_.streams.queue(input);
  if (jobs_.streams.feed()) ++jobs_.changes;
  for (Thread& thread : jobs_.threads) {
    if (thread.wait == Wait::pause) {
      if (!input.empty()) thread.wait = Wait::none;
    } else if (thread.wait != Wait::none && thread.wait != Wait::preempted) {
      thread.polling = 0;
      thread.pause = Duration();
    }
  }
  try {
    run_until_idle(now);
    // A server's output is collected at each write.
    if (!jobs_.is_server || jobs_.step.state != Step::State::running)
      jobs_.streams.drain(jobs_.step);
    if (!jobs_.is_server) check_responsive(now);
    if (jobs_.extensions.settle_extensions()) jobs_.step.wake = jobs_.now;
  } catch (const Stuck& stuck) {
    jobs_.streams.drain(jobs_.step);
    jobs_.step.state = Step::State::stuck;
    jobs_.step.reason = stuck.reason;
    jobs_.step.is_at_limit = stuck.is_at_limit;
  }
  jobs_.waits.end_step();
  jobs_.step.calls = jobs_.calls_in_step;
  return std::exchange(jobs_.step, {});
}

void Scheduler::run_until_idle(Instant now) {
  while (jobs_.step.state == Step::State::running && !jobs_.step.wake) {
    if (Thread* const thread = next_thread()) {
      try {
        run(*thread);
      } catch (const ThreadDied&) {
        jobs_.lifecycle.reap_process(thread->process_id);
      }
      jobs_.threads.remove_if([](const Thread& one) { return one.wait == Wait::gone; });
    } else if (jobs_.streams.feed()) {
      ++jobs_.changes;
    } else if (jobs_.extensions.settle_extensions()) {
      continue;
    } else if (const auto deadline = next_deadline(); deadline && *deadline <= now + lookahead) {
      jobs_.now = std::max(jobs_.now, *deadline);
    } else {
      jobs_.step.wake = deadline;
      return;
    }
  }
}

// Whether a call that would have blocked is worth another attempt.
bool Scheduler::may_proceed(const Thread& thread) const {
  if (thread.wait == Wait::input) return jobs_.streams.has_unread_input();
  if (thread.wait != Wait::kernel) return false;
  return thread.waiting_since != jobs_.changes ||
         (thread.in_extension && thread.deadline && *thread.deadline <= jobs_.now);
}

Thread* Scheduler::next_thread() {
  jobs_.timers.fire_timers();
  std::vector<Thread*> ready;
  Thread* to_retry = nullptr;
  for (Thread& thread : jobs_.threads) {
    if (thread.group->stopped) continue;
    const bool expired =
        thread.wait != Wait::none && thread.deadline && *thread.deadline <= jobs_.now;
    if (thread.wait == Wait::input) jobs_.polled = true;
    if (may_proceed(thread)) {
      if (to_retry == nullptr || thread.waiting_since < to_retry->waiting_since) to_retry = &thread;
    } else if (expired) {
      jobs_.waits.time_out(thread);
    }
    if (thread.wait == Wait::none) ready.push_back(&thread);
  }
  if (!ready.empty()) return schedule_.pick(ready);
  if (jobs_.signals_pending && jobs_.signals.wake_for_signal()) return next_thread();
  if (to_retry != nullptr) {
    to_retry->retry_due = true;
    to_retry->retrying = true;
    to_retry->wait = Wait::none;
  }
  return to_retry;
}

std::optional<Instant> Scheduler::next_deadline() const {
  std::optional<Instant> next;
  const auto consider = [&](const std::optional<Instant>& deadline) {
    if (deadline && (!next || *deadline < *next)) next = deadline;
  };
  for (const Thread& thread : jobs_.threads)
    if (!thread.group->stopped) consider(thread.deadline);
  consider(jobs_.timers.next_deadline());
  return next;
}

// Runs the thread until it waits.
void Scheduler::run(Thread& thread) {
  int signal = 0;
  while (thread.wait == Wait::none && !jobs_.step.wake && !thread.group->stopped) {
    const bool retry_due = std::exchange(thread.retry_due, false);
    if (!retry_due || !jobs_.descriptors.retry_in_place(thread)) {
      if (retry_due) thread.set(thread.call.repeating());
      signal = run_to_next_stop(thread, std::max(signal, 0));
    }
    if (signal != 0) continue;
    if (thread.wait == Wait::none && thread.polling >= pause_at) pause(thread);
    if (++jobs_.calls_in_step > most_calls_in_step ||
        jobs_.step.output.size() + jobs_.step.errors.size() > most_bytes_in_step) {
      complete_passed_call(thread);
      jobs_.step.wake = jobs_.now + longest_pause;
    }
  }
}

// Delivers `signal` unless it is 0, and returns the signal to deliver next, or `uncounted_stop`.
int Scheduler::run_to_next_stop(Thread& thread, int signal) {
  if (thread.forked != 0) {
    jobs_.execution.attempt(thread);
    thread.set(thread.registers().returning(jobs_.ids.virtual_id(std::exchange(thread.forked, 0))));
  }
  if (!thread.retrying) ++jobs_.changes;
  jobs_.go_streams.renew_offers(thread);
  int status = jobs_.spin_loops.run(thread, signal);
  for (; thread.preempted && jobs_.go_streams.is_in_diversion(thread);
       status = jobs_.execution.await_stop(thread)) {
    if (status >> 16 != PTRACE_EVENT_STOP) break;
    thread.polling = 0;  // it must leave that code before another thread runs
    jobs_.readings.grant_readings(thread);
    thread.resume();
  }
  jobs_.go_streams.collect_used_offers(thread);
  switch (status >> 16) {
    case PTRACE_EVENT_SECCOMP: {
      const Registers call = thread.registers();
      if (call.call() == SYS_rt_sigaction) {
        jobs_.trap_signals.note_action(thread, call);
        return uncounted_stop;
      }
      handle_call(thread, call);
      break;
    }
    case PTRACE_EVENT_CLONE:
    case PTRACE_EVENT_FORK: jobs_.lifecycle.on_clone(thread, false); break;
    case PTRACE_EVENT_VFORK: jobs_.lifecycle.on_clone(thread, true); break;
    case PTRACE_EVENT_EXEC: jobs_.lifecycle.on_exec(thread); break;
    case PTRACE_EVENT_STOP:
      if (WSTOPSIG(status) != SIGTRAP)
        jobs_.report_refusal("was stopped by a signal other than SIGSTOP, which is not supported");
      break;
    default: return take_signal(thread, WSTOPSIG(status));
  }
  return 0;
}

// Returns the signal, or 0 if it was the trap of an instruction that the supervisor emulates.
int Scheduler::take_signal(Thread& thread, int signal) {
  if (signal == SIGSEGV && jobs_.entropy.emulate_instruction(thread)) {
    jobs_.trap_signals.repair(thread, SIGSEGV);
    return 0;
  }
  siginfo_t delivered = thread.signal();
  jobs_.crashes.before_signal(thread, delivered);
  jobs_.trap_signals.note_delivery(thread, signal);
  jobs_.ids.translate_sender(delivered);
  thread.set(delivered);
  return signal;
}

void Scheduler::handle_call(Thread& thread, const Registers& call) {
  if (jobs_.descriptors.note_descriptor_change(call) && !jobs_.is_server) return;
  // A signal handler may have come between two attempts of a call.
  if (call.rip != thread.call.rip || call.rsp != thread.call.rsp) thread.retrying = false;
  // An extension only observes this call, so the call costs no time and is never preempted.
  if (call.call() == SYS_mmap && (call.rdx & PROT_WRITE) == 0) {
    thread.call = call;
    jobs_.extensions.offer_to_extensions(thread);
    return;
  }
  if (!thread.retrying) {
    thread.written = 0;
    thread.epoll.reset();
    if (jobs_.is_server || Supervisor::handlers().contains(call.call()))
      thread.polling += cost_of_call;
  }
  thread.call = call;
  thread.at_entry = true;
  if (!thread.retrying && jobs_.entropy.end_cpuid_trap(thread)) return;
  using Preemption = Preemptions::Preemption;
  const Preemption preemption = jobs_.preemptions.choose_preemption(thread);
  if (preemption == Preemption::before_call) {
    thread.set(call.repeating());
    return jobs_.preemptions.preempt(thread);
  }
  preempts_after_call_ = preemption == Preemption::after_call;
  dispatch(thread);
  if (!preempts_after_call_ || thread.wait != Wait::none) return;
  complete_passed_call(thread);
  jobs_.preemptions.preempt(thread);
}

// Finds the handler of the thread's call. Without a handler, the kernel executes the call.
void Scheduler::dispatch(Thread& thread) {
  const auto handle_with = [&](const std::map<long, Handler>& table) {
    const auto found = table.find(thread.call.call());
    if (found != table.end()) found->second(jobs_.supervisor, thread);
    return found != table.end();
  };
  jobs_.execution.take_back_loans();
  thread.in_extension = thread.on_wall_clock = false;
  thread.interruptible = true;
  try {
    if (jobs_.machine_files.redirect_path(thread) || jobs_.extensions.offer_to_extensions(thread)) {
      // It has been handled.
    } else if (!thread.at_entry) {  // an extension had blocked the call after an attempt
      thread.set(thread.call.repeating());
    } else if (!jobs_.is_server ||
               !(jobs_.shortcuts.take_shortcut(thread) || handle_with(server_handlers()))) {
      if (!handle_with(Supervisor::handlers())) handle_with(rare_handlers());
    }
  } catch (const BadAddress&) {
    thread.answer(-EFAULT);
  } catch (const BadArgument&) {
    thread.answer(-EINVAL);
  }
  thread.retrying = false;
  if (!jobs_.is_server) return;
  jobs_.go_streams.offer_stream(thread);
  if (jobs_.descriptors.note_descriptor_change(thread.call) && thread.at_entry &&
      thread.wait == Wait::none)
    thread.passed = true;  // or another thread could bring the descriptor back into the cache
  jobs_.descriptors.forget_closed_files(thread, thread.call);
  jobs_.descriptors.release_closed_files();
}

// Before another thread may run.
void Scheduler::complete_passed_call(Thread& thread) {
  if (thread.passed) jobs_.execution.complete(thread);
}

void Scheduler::suspend(Thread& thread, Wait wait, std::optional<Instant> deadline) {
  thread.wait = wait;
  thread.deadline = deadline;
  thread.waiting_since = jobs_.changes;
  if (deadline && *deadline <= jobs_.now) {
    thread.polling += cost_of_poll;
    jobs_.waits.time_out(thread);
  }
  if (thread.group->go_monitor != 0 && thread.wait != Wait::none)
    jobs_.go_monitor.alert_monitor(thread);
}

// A thread that polls in a loop would otherwise stop virtual time and starve the other threads.
void Scheduler::pause(Thread& thread) {
  complete_passed_call(thread);
  thread.polling = 0;
  thread.pause = std::clamp(thread.pause * 2, shortest_pause, longest_pause);
  thread.use_cpu(thread.pause);
  if (jobs_.is_server && thread.pause == longest_pause) count_polling(thread);
  suspend(thread, Wait::pause, jobs_.now + thread.pause);
}

// A server may poll on purpose, so it is not stuck. The periods add up, because an endless loop may
// wait now and then, as Python's does for the interpreter's lock.
void Scheduler::count_polling(const Thread& thread) {
  Duration& polled = polled_[thread.id];
  polled = polled + thread.pause;
  if (polled <= jobs_.command.cpu_limit) return;
  jobs_.report("has a thread that polled for over " + to_text(jobs_.command.cpu_limit) +
               " (config.cpu_limit), which may be an endless loop");
}

// Detects an endless loop that makes system calls.
void Scheduler::check_responsive(Instant now) {
  const bool busy =
      std::any_of(jobs_.threads.begin(), jobs_.threads.end(), [](const Thread& thread) {
        return thread.pause == longest_pause || thread.wait == Wait::none;
      });
  const bool polled = std::exchange(jobs_.polled, false);
  if (!busy || !jobs_.step.output.empty() || (polled && !jobs_.streams.has_unread_input()))
    return unresponsive_since_.reset();
  jobs_.step.may_be_stuck = true;
  if (!unresponsive_since_) unresponsive_since_ = now;
  if (now - *unresponsive_since_ > jobs_.command.cpu_limit)
    throw Stuck{"computed for " + to_text(jobs_.command.cpu_limit) + " without reading its input",
                false};
}

}  // namespace lockstep::sim::supervisor

#endif
