#include "sim/hosted/supervisor/jobs.hpp"
#ifdef __x86_64__

#include <dirent.h>
#include <poll.h>
#include <sys/ioctl.h>
#include <sys/syscall.h>
#include <sys/time.h>
#include <sys/timerfd.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>

namespace lockstep::sim::supervisor {
namespace {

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

// The program has a real timerfd, which is never armed. The supervisor keeps no copy, so that the
// timerfd ends with its last descriptor, and recognises it by an id that it stores as the interval.
void reset_timer_file(const Descriptor& file, int id, long nanoseconds_left = 0) {
  const itimerspec setting{{century_s + id, 0}, {0, nanoseconds_left}};
  if (timerfd_settime(file.get(), 0, &setting, nullptr) != 0) throw_errno("cannot reset a timer");
}

int timer_file_id(const Descriptor& file) {
  itimerspec setting{};
  if (timerfd_gettime(file.get(), &setting) != 0) return -1;
  return static_cast<int>(setting.it_interval.tv_sec - century_s);
}

std::vector<int> open_descriptors(pid_t process) {
  std::vector<int> found;
  const std::string path = "/proc/" + std::to_string(process) + "/fd";
  const std::unique_ptr<DIR, int (*)(DIR*)> folder(opendir(path.c_str()), closedir);
  for (const dirent* entry = nullptr; folder && (entry = readdir(folder.get())) != nullptr;)
    if (entry->d_name[0] != '.') found.push_back(std::atoi(entry->d_name));
  return found;
}

}  // namespace

// Returns the previous setting.
itimerspec Timers::set_timer(Timer& timer, const std::optional<itimerspec>& setting,
                             bool absolute) {
  const Duration left =
      timer.deadline ? std::max(*timer.deadline - jobs_.now, microseconds(1)) : Duration();
  const itimerspec previous{timespec_of(timer.interval), timespec_of(left)};
  if (!setting) return previous;
  const timespec value = checked(setting->it_value);
  timer.interval = duration_of(checked(setting->it_interval));
  timer.on_wall_clock = absolute && is_wall_clock(timer.clock);
  timer.deadline.reset();
  if (duration_of(value) > Duration())
    timer.deadline = jobs_.clocks.deadline_of(value, timer.clock, absolute);
  return previous;
}

// alarm, setitimer and getitimer. Timers of processor time never fire.
void Timers::alarm(Thread& thread) {
  const long number = thread.call.call();
  const int which = number == SYS_alarm ? ITIMER_REAL : thread.int_argument(0);
  Timer& timer = timers_[{jobs_.ids.virtual_id(thread.process_id), Timer::Kind::alarm, which}];
  timer.event.sigev_notify = which == ITIMER_REAL ? SIGEV_SIGNAL : SIGEV_NONE;
  timer.event.sigev_signo = SIGALRM;
  timer.counts_computing = which != ITIMER_REAL;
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

void Timers::create_posix_timer(Thread& thread) {
  const int id = posix_timers_++;
  Timer& timer = timers_[{jobs_.ids.virtual_id(thread.process_id), Timer::Kind::posix, id}];
  timer.clock = thread.int_argument(0);
  timer.event.sigev_signo = SIGALRM;
  if (thread.argument(1) != 0) timer.event = thread.read<sigevent>(thread.argument(1));
  timer.counts_computing = timer.clock < 0 || timer.clock == CLOCK_PROCESS_CPUTIME_ID ||
                           timer.clock == CLOCK_THREAD_CPUTIME_ID;
  if (timer.counts_computing) timer.event.sigev_notify = SIGEV_NONE;
  thread.write(thread.argument(2), id);
  thread.answer(0);
}

bool Timers::counts_computing_of(pid_t process) const {
  return std::any_of(timers_.begin(), timers_.end(), [&](const auto& one) {
    return std::get<0>(one.first) == process && one.second.counts_computing && one.second.deadline;
  });
}

void Timers::create_timer_file(Thread& thread) {
  const auto descriptor = static_cast<int>(jobs_.execution.attempt(thread));
  thread.answer(descriptor);
  if (descriptor < 0) return;
  const Descriptor file = jobs_.descriptors.copy_descriptor(thread, descriptor);
  if (file.get() < 0)
    throw Stuck{"uses a timerfd, but this host refuses pidfd_getfd" +
                jobs_.execution.advice(false)};
  reset_timer_file(file, timer_files_);
  timers_[{0, Timer::Kind::file, timer_files_++}].clock = thread.int_argument(0);
}

// The calls that get and set POSIX timers and timerfds have the same arguments.
void Timers::access_timer(Thread& thread, Timer::Kind kind, bool sets) {
  const bool is_file = kind == Timer::Kind::file;
  const Descriptor file =
      is_file ? jobs_.descriptors.copy_descriptor(thread, thread.int_argument(0)) : Descriptor();
  if (is_file && file.get() < 0) return thread.answer(-EBADF);
  const int id = is_file ? timer_file_id(file) : thread.int_argument(0);
  const auto found =
      timers_.find({is_file ? 0 : jobs_.ids.virtual_id(thread.process_id), kind, id});
  if (found == timers_.end()) return thread.answer(-EINVAL);
  std::optional<itimerspec> setting;
  if (sets) setting = thread.read<itimerspec>(thread.argument(2));
  const bool absolute = sets && (thread.argument(1) & TIMER_ABSTIME) != 0;
  thread.write(thread.argument(sets ? 3 : 1), set_timer(found->second, setting, absolute));
  if (is_file && sets) {
    reset_timer_file(file, id);
    found->second.file = {thread.id, thread.int_argument(0)};
    if ((thread.argument(1) & TFD_TIMER_CANCEL_ON_SET) != 0)
      jobs_.report_refusal("asks a timerfd to report jumps of the clock, which is not supported");
  }
  thread.answer(0);
}

void Timers::fire_timers() {
  for (auto& [key, timer] : timers_) {
    if (!timer.deadline || *timer.deadline > jobs_.now) continue;
    std::int64_t count = 1;
    if (timer.interval > Duration()) {
      count += (jobs_.now - *timer.deadline).ns() / timer.interval.ns();
      timer.deadline = *timer.deadline + timer.interval * count;
    } else {
      timer.deadline.reset();
    }
    ++jobs_.changes;
    const auto [process, kind, id] = key;
    if (kind != Timer::Kind::file) {
      send_timer_signal(jobs_.ids.real_id(process), jobs_.ids.real_id(timer.event._sigev_un._tid),
                        timer.event);
      jobs_.signals_pending = true;
    } else if (!trigger_timer_file(timer, id, static_cast<std::uint64_t>(count))) {
      timer.deadline.reset();
    }
  }
}

void Timers::delete_posix_timer(Thread& thread) {
  const pid_t process = jobs_.ids.virtual_id(thread.process_id);
  const auto erased = timers_.erase({process, Timer::Kind::posix, thread.int_argument(0)});
  thread.answer(erased > 0 ? 0 : -EINVAL);
}

void Timers::forget(pid_t process) {
  std::erase_if(timers_, [&](const auto& timer) { return std::get<0>(timer.first) == process; });
}

void Timers::follow_jump(Duration jump) {
  for (auto& [key, timer] : timers_)
    if (timer.on_wall_clock && timer.deadline) timer.deadline = *timer.deadline - jump;
}

std::optional<Instant> Timers::next_deadline() const {
  std::optional<Instant> next;
  for (const auto& [key, timer] : timers_)
    if (timer.deadline && (!next || *timer.deadline < *next)) next = timer.deadline;
  return next;
}

// Adds expirations. Returns false if the timerfd has been closed.
bool Timers::trigger_timer_file(Timer& timer, int id, std::uint64_t count) {
  Descriptor file;
  const auto is_at = [&](const Thread& thread, int descriptor) {
    file = jobs_.descriptors.copy_descriptor(thread, descriptor);
    timer.file = {thread.id, descriptor};
    return timer_file_id(file) == id;
  };
  const auto was_seen_in = [&](const Thread& thread) {
    return thread.id == timer.file.first && is_at(thread, timer.file.second);
  };
  const auto is_in = [&](const Thread& thread) {
    if (thread.id != thread.process_id) return false;
    const std::vector<int> all = open_descriptors(thread.id);
    return std::any_of(all.begin(), all.end(), [&](int one) { return is_at(thread, one); });
  };
  if (std::none_of(jobs_.threads.begin(), jobs_.threads.end(), was_seen_in) &&
      std::none_of(jobs_.threads.begin(), jobs_.threads.end(), is_in))
    return false;
  pollfd readable{file.get(), POLLIN, 0};
  if (std::uint64_t unread = 0; ::poll(&readable, 1, 0) > 0 && ::read(file.get(), &unread, 8) == 8)
    count += unread;
  constexpr unsigned long set_ticks = _IOW('T', 0, std::uint64_t);  // linux/timerfd.h
  if (ioctl(file.get(), set_ticks, &count) == 0) return true;
  // Not every kernel has that request.
  if (count > 1) jobs_.report("missed expirations of a timerfd, which this kernel cannot count");
  reset_timer_file(file, id, 1);
  while (::poll(&readable, 1, -1) < 0 && errno == EINTR) continue;
  return true;
}

}  // namespace lockstep::sim::supervisor

#endif
