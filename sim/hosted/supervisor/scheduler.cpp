// Decides which thread runs next, and when a step ends.
#include "sim/hosted/supervisor/supervisor.hpp"
#ifdef __x86_64__

#include <sys/ptrace.h>
#include <sys/wait.h>

#include <algorithm>
#include <cerrno>

namespace lockstep::sim::supervisor {
namespace {

// Shorter waits end within the step. Language runtimes make many of them.
constexpr Duration lookahead = microseconds(100);
constexpr Duration shortest_pause = microseconds(10), longest_pause = milliseconds(10);

}  // namespace

Step Supervisor::step(Instant now, std::string_view input) {
  const Host::Ticking ticking(*host_);
  clock_ = std::max(clock_, now);
  calls_in_step_ = 0;
  settled_at_.reset();
  follow_wall_clock();
  for (const Installed& installed : extensions_)
    if (installed.extension->take_wake()) ++changes_;
  streams_.queue(input);
  if (streams_.feed()) ++changes_;
  for (Thread& thread : threads_) {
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
    if (!is_server_ || step_.state != Step::State::running) streams_.drain(step_);
    if (!is_server_) check_responsive(now);
    if (settle_extensions()) step_.wake = clock_;
  } catch (const Stuck& stuck) {
    streams_.drain(step_);
    step_.state = Step::State::stuck;
    step_.reason = stuck.reason;
  }
  undrained_ = 0;
  return std::exchange(step_, {});
}

void Supervisor::run_until_idle(Instant now) {
  while (step_.state == Step::State::running && !step_.wake) {
    if (Thread* const thread = next_thread()) {
      try {
        run(*thread);
      } catch (const ThreadDied&) {
        reap_process(thread->process_id);
      }
      threads_.remove_if([](const Thread& one) { return one.wait == Wait::gone; });
    } else if (streams_.feed()) {
      ++changes_;
    } else if (settle_extensions()) {
      continue;
    } else if (const auto deadline = next_deadline(); deadline && *deadline <= now + lookahead) {
      clock_ = std::max(clock_, *deadline);
    } else {
      step_.wake = deadline;
      return;
    }
  }
}

// Whether a call that would have blocked is worth another attempt.
bool Supervisor::may_proceed(const Thread& thread) const {
  if (thread.wait == Wait::input) return streams_.has_unread_input();
  if (thread.wait != Wait::kernel) return false;
  return thread.waiting_since != changes_ ||
         (thread.in_extension && thread.deadline && *thread.deadline <= clock_);
}

Thread* Supervisor::next_thread() {
  fire_timers();
  std::vector<Thread*> ready;
  Thread* to_retry = nullptr;
  for (Thread& thread : threads_) {
    if (thread.group->stopped) continue;
    const bool expired = thread.wait != Wait::none && thread.deadline && *thread.deadline <= clock_;
    if (thread.wait == Wait::input) polled_ = true;
    if (may_proceed(thread)) {
      if (to_retry == nullptr || thread.waiting_since < to_retry->waiting_since) to_retry = &thread;
    } else if (expired) {
      time_out(thread);
    }
    if (thread.wait == Wait::none) ready.push_back(&thread);
  }
  if (!ready.empty()) return schedule_.pick(ready);
  if (signals_pending_ && wake_for_signal()) return next_thread();
  if (to_retry != nullptr) {
    to_retry->retry_due = true;
    to_retry->retrying = true;
    to_retry->wait = Wait::none;
  }
  return to_retry;
}

std::optional<Instant> Supervisor::next_deadline() const {
  std::optional<Instant> next;
  const auto consider = [&](const std::optional<Instant>& deadline) {
    if (deadline && (!next || *deadline < *next)) next = deadline;
  };
  for (const Thread& thread : threads_)
    if (!thread.group->stopped) consider(thread.deadline);
  for (const auto& [key, timer] : timers_) consider(timer.deadline);
  return next;
}

// Runs the thread until it waits.
void Supervisor::run(Thread& thread) {
  int signal = 0;
  while (thread.wait == Wait::none && !step_.wake && !thread.group->stopped) {
    const bool retry_due = std::exchange(thread.retry_due, false);
    if (!retry_due || !retry_in_place(thread)) {
      if (retry_due) thread.set(thread.call.repeating());
      signal = run_to_next_stop(thread, signal);
    }
    if (signal != 0) continue;
    if (thread.wait == Wait::none && thread.polling >= pause_at) pause(thread);
    if (++calls_in_step_ > most_calls_in_step ||
        step_.output.size() + step_.errors.size() > most_bytes_in_step) {
      complete_passed_call(thread);
      step_.wake = clock_ + longest_pause;
    }
  }
}

// Delivers `signal` unless it is 0, and returns the signal to deliver next.
int Supervisor::run_to_next_stop(Thread& thread, int signal) {
  if (thread.forked != 0) {
    attempt(thread);
    thread.set(thread.registers().returning(virtual_id(std::exchange(thread.forked, 0))));
  }
  if (!thread.retrying) ++changes_;
  grant_readings(thread);
  renew_offers(thread);
  thread.resume(signal);
  int status = await_stop(thread);
  for (; thread.preempted && is_in_diversion(thread); status = await_stop(thread)) {
    if (status >> 16 != PTRACE_EVENT_STOP) break;
    thread.polling = 0;  // it must leave that code before another thread runs
    grant_readings(thread);
    thread.resume();
  }
  collect_used_offers(thread);
  switch (status >> 16) {
    case PTRACE_EVENT_SECCOMP: handle_call(thread); break;
    case PTRACE_EVENT_CLONE:
    case PTRACE_EVENT_FORK: on_clone(thread, false); break;
    case PTRACE_EVENT_VFORK: on_clone(thread, true); break;
    case PTRACE_EVENT_EXEC: on_exec(thread); break;
    case PTRACE_EVENT_STOP:
      if (WSTOPSIG(status) != SIGTRAP)
        report("was stopped by a signal other than SIGSTOP, which is not supported");
      break;
    default:
      if (WSTOPSIG(status) == SIGSEGV && emulate_instruction(thread)) break;
      siginfo_t delivered = thread.signal();
      translate_sender(delivered);
      thread.set(delivered);
      return WSTOPSIG(status);
  }
  return 0;
}

void Supervisor::handle_call(Thread& thread) {
  const Registers call = thread.registers();
  if (note_descriptor_change(call) && !is_server_) return;
  // A signal handler may have come between two attempts of a call.
  if (call.rip != thread.call.rip || call.rsp != thread.call.rsp) thread.retrying = false;
  if (!thread.retrying) {
    thread.written = 0;
    thread.epoll.reset();
    if (is_server_ || handlers().contains(call.call())) thread.polling += cost_of_call;
  }
  thread.call = call;
  thread.at_entry = true;
  if (!thread.retrying && end_cpuid_trap(thread)) return;
  const Preemption preemption = choose_preemption(thread);
  if (preemption == Preemption::before_call) {
    thread.set(call.repeating());
    return preempt(thread);
  }
  preempts_after_call_ = preemption == Preemption::after_call;
  dispatch(thread);
  if (!preempts_after_call_ || thread.wait != Wait::none) return;
  complete_passed_call(thread);
  preempt(thread);
}

// Finds the handler of the thread's call. Without a handler, the kernel executes the call.
void Supervisor::dispatch(Thread& thread) {
  const auto handle_with = [&](const std::map<long, Handler>& table) {
    const auto found = table.find(thread.call.call());
    if (found != table.end()) found->second(*this, thread);
    return found != table.end();
  };
  lent_ = 0;
  thread.in_extension = thread.on_wall_clock = false;
  thread.interruptible = true;
  try {
    if (redirect_path(thread) || offer_to_extensions(thread)) {
      // It has been handled.
    } else if (!thread.at_entry) {  // an extension had blocked the call after an attempt
      thread.set(thread.call.repeating());
    } else if (!is_server_ || !(take_shortcut(thread) || handle_with(server_handlers()))) {
      if (!handle_with(handlers())) handle_with(rare_handlers());
    }
  } catch (const BadAddress&) {
    thread.answer(-EFAULT);
  } catch (const BadArgument&) {
    thread.answer(-EINVAL);
  }
  thread.retrying = false;
  if (!is_server_) return;
  offer_stream(thread);
  if (note_descriptor_change(thread.call) && thread.at_entry && thread.wait == Wait::none)
    thread.passed = true;  // or another thread could bring the descriptor back into the cache
  forget_closed_files(thread, thread.call);
  closed_files_.clear();
}

// Before another thread may run.
void Supervisor::complete_passed_call(Thread& thread) {
  if (thread.passed) complete(thread);
}

void Supervisor::suspend(Thread& thread, Wait wait, std::optional<Instant> deadline) {
  thread.wait = wait;
  thread.deadline = deadline;
  thread.waiting_since = changes_;
  if (deadline && *deadline <= clock_) {
    thread.polling += cost_of_poll;
    time_out(thread);
  }
  if (thread.group->go_monitor != 0 && thread.wait != Wait::none) alert_monitor(thread);
}

// A thread that polls in a loop would otherwise stop virtual time and starve the other threads.
void Supervisor::pause(Thread& thread) {
  complete_passed_call(thread);
  thread.polling = 0;
  thread.pause = std::clamp(thread.pause * 2, shortest_pause, longest_pause);
  thread.use_cpu(thread.pause);
  suspend(thread, Wait::pause, clock_ + thread.pause);
}

// Detects an endless loop that makes system calls.
void Supervisor::check_responsive(Instant now) {
  const bool busy = std::any_of(threads_.begin(), threads_.end(), [](const Thread& thread) {
    return thread.pause == longest_pause || thread.wait == Wait::none;
  });
  const bool polled = std::exchange(polled_, false);
  if (!busy || !step_.output.empty() || (polled && !streams_.has_unread_input()))
    return unresponsive_since_.reset();
  step_.may_be_stuck = true;
  if (!unresponsive_since_) unresponsive_since_ = now;
  if (now - *unresponsive_since_ > cpu_limit_)
    throw Stuck{"computed for " + to_text(cpu_limit_) + " without reading its input"};
}

}  // namespace lockstep::sim::supervisor

#endif
