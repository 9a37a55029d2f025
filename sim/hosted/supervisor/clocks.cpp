// Virtual clocks, and the kernel's three kinds of timers on top of them.
#include "sim/hosted/supervisor/supervisor.hpp"
#ifdef __x86_64__

#include <poll.h>
#include <sys/eventfd.h>
#include <sys/syscall.h>
#include <sys/time.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>

namespace lockstep::sim::supervisor {
namespace {

constexpr Duration uptime_at_start = seconds(100'000);
constexpr std::int64_t second_ns = seconds(1).ns(), century_s = 100LL * 365 * 86'400;

void send_timer_signal(pid_t process, pid_t thread, const sigevent& event) {
  siginfo_t info{};
  info.si_signo = event.sigev_signo;
  info.si_code = SI_TIMER;
  info.si_value = event.sigev_value;
  // As with a real timer, the signal is dropped if its thread has ended.
  if (event.sigev_notify == SIGEV_THREAD_ID)
    syscall(SYS_rt_tgsigqueueinfo, process, thread, info.si_signo, &info);
  else if (event.sigev_notify == SIGEV_SIGNAL)
    syscall(SYS_rt_sigqueueinfo, process, info.si_signo, &info);
}

void discard_expirations(const Descriptor& file) {
  pollfd readable{file.get(), POLLIN, 0};
  eventfd_t count = 0;
  if (::poll(&readable, 1, 0) > 0 && eventfd_read(file.get(), &count) != 0)
    throw_errno("cannot reset a timer");
}

}  // namespace

Duration duration_of(timespec time) {
  return seconds(std::clamp<std::int64_t>(time.tv_sec, 0, century_s)) +
         nanoseconds(std::clamp<std::int64_t>(time.tv_nsec, 0, seconds(century_s).ns()));
}
timespec timespec_of(Duration duration) {
  return {duration.ns() / second_ns, duration.ns() % second_ns};
}
timespec timespec_of(timeval time) { return {time.tv_sec, time.tv_usec % century_s * 1000}; }
timeval timeval_of(timespec time) { return {time.tv_sec, time.tv_nsec / 1000}; }

Duration Supervisor::origin_of(clockid_t clock) const {
  switch (clock) {
    case CLOCK_REALTIME:
    case CLOCK_REALTIME_COARSE:
    case CLOCK_TAI: return epoch_;
    case CLOCK_PROCESS_CPUTIME_ID:
    case CLOCK_THREAD_CPUTIME_ID: return {};
    // Some programs seed their random numbers from this clock, so it varies with the epoch.
    default: return uptime_at_start + Duration(epoch_.ns() % uptime_at_start.ns());
  }
}

Duration Supervisor::read_clock(clockid_t clock) {
  clock_ = clock_ + reading_time;
  return origin_of(clock) + clock_.since_start();
}

Instant Supervisor::deadline_of(timespec time, clockid_t clock, bool absolute) const {
  return (absolute ? Instant() - origin_of(clock) : clock_) + duration_of(time);
}

// Returns the previous setting.
itimerspec Supervisor::set_timer(Timer& timer, const std::optional<itimerspec>& setting,
                                 bool absolute) {
  const Duration left =
      timer.deadline ? std::max(*timer.deadline - clock_, microseconds(1)) : Duration();
  const itimerspec previous{timespec_of(timer.interval), timespec_of(left)};
  if (!setting) return previous;
  if (timer.file.get() >= 0) discard_expirations(timer.file);
  timer.interval = duration_of(setting->it_interval);
  timer.deadline.reset();
  if (duration_of(setting->it_value) > Duration())
    timer.deadline = deadline_of(setting->it_value, timer.clock, absolute);
  return previous;
}

// alarm, setitimer and getitimer. Timers of processor time never fire.
void Supervisor::alarm(Thread& thread) {
  const long number = thread.call.call();
  const int which = number == SYS_alarm ? ITIMER_REAL : thread.int_argument(0);
  Timer& timer = timers_[{virtual_id(thread.process_id), Timer::Kind::alarm, which}];
  timer.event.sigev_notify = which == ITIMER_REAL ? SIGEV_SIGNAL : SIGEV_NONE;
  timer.event.sigev_signo = SIGALRM;
  if (number == SYS_alarm) {
    const itimerspec once{{}, {static_cast<unsigned>(thread.argument(0)), 0}};
    const timespec left = set_timer(timer, once, false).it_value;
    return thread.answer(left.tv_sec + (left.tv_nsec > 0 ? 1 : 0));
  }
  std::optional<itimerspec> setting;
  if (number == SYS_setitimer) {
    const auto given = thread.read<itimerval>(thread.argument(1));
    setting = {timespec_of(given.it_interval), timespec_of(given.it_value)};
  }
  const itimerspec previous = set_timer(timer, setting, false);
  thread.write(thread.argument(setting ? 2 : 1),
               itimerval{timeval_of(previous.it_interval), timeval_of(previous.it_value)});
  thread.answer(0);
}

void Supervisor::create_posix_timer(Thread& thread) {
  const int id = posix_timers_++;
  Timer& timer = timers_[{virtual_id(thread.process_id), Timer::Kind::posix, id}];
  timer.clock = thread.int_argument(0);
  timer.event.sigev_signo = SIGALRM;
  if (thread.argument(1) != 0) timer.event = thread.read<sigevent>(thread.argument(1));
  thread.write(thread.argument(2), id);
  thread.answer(0);
}

// The program gets an eventfd, which reads like a timerfd but which the supervisor can trigger.
void Supervisor::create_timer_file(Thread& thread) {
  Registers create = thread.call;
  create.orig_rax = SYS_eventfd2;
  create.argument(0) = 0;
  thread.set(create);
  const auto descriptor = static_cast<int>(attempt(thread));
  thread.answer(descriptor);
  if (descriptor < 0) return;
  Timer timer;
  timer.clock = thread.int_argument(0);
  timer.file = copy_descriptor(thread, descriptor);
  if (timer.file.get() < 0)
    throw Stuck{"uses a timerfd, but this host refuses pidfd_getfd; use --real-time"};
  timers_[{virtual_id(thread.process_id), Timer::Kind::file, descriptor}] = std::move(timer);
}

// The calls that get and set POSIX timers and timerfds have the same arguments.
void Supervisor::access_timer(Thread& thread, Timer::Kind kind, bool sets) {
  const auto found = timers_.find({virtual_id(thread.process_id), kind, thread.int_argument(0)});
  if (found == timers_.end()) return thread.answer(-EINVAL);
  std::optional<itimerspec> setting;
  if (sets) setting = thread.read<itimerspec>(thread.argument(2));
  const bool absolute = sets && (thread.argument(1) & TIMER_ABSTIME) != 0;
  thread.write(thread.argument(sets ? 3 : 1), set_timer(found->second, setting, absolute));
  thread.answer(0);
}

void Supervisor::fire_timers() {
  for (auto& [key, timer] : timers_) {
    if (!timer.deadline || *timer.deadline > clock_) continue;
    std::int64_t count = 1;
    if (timer.interval > Duration()) {
      count += (clock_ - *timer.deadline).ns() / timer.interval.ns();
      timer.deadline = *timer.deadline + timer.interval * count;
    } else {
      timer.deadline.reset();
    }
    ++changes_;
    if (timer.file.get() < 0) {
      send_timer_signal(real_id(std::get<0>(key)), real_id(timer.event._sigev_un._tid),
                        timer.event);
      signals_pending_ = true;
    } else if (eventfd_write(timer.file.get(), static_cast<eventfd_t>(count)) != 0) {
      throw_errno("cannot trigger a timer");
    }
  }
}

}  // namespace lockstep::sim::supervisor

#endif
