#include "sim/hosted/supervisor/jobs.hpp"
#ifdef __x86_64__

#include <algorithm>

namespace lockstep::sim::supervisor {
namespace {

constexpr Duration uptime_at_start = seconds(100'000);
// A server's readings are uneven. A program that measures the clock's resolution could otherwise
// stay in step with the microseconds for ever.
constexpr Duration shortest_reading = nanoseconds(244);
constexpr std::int64_t reading_spread = 511;
constexpr std::int64_t second_ns = seconds(1).ns();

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

timespec checked(timespec time) {
  if (time.tv_sec < 0 || time.tv_nsec < 0 || time.tv_nsec >= second_ns) throw BadArgument();
  return time;
}

bool is_wall_clock(clockid_t clock) {
  return clock == CLOCK_REALTIME || clock == CLOCK_REALTIME_COARSE ||
         clock == CLOCK_REALTIME_ALARM || clock == CLOCK_TAI;
}

Duration Clocks::time_of_reading(Instant at) const {
  if (!jobs_.is_server) return reading_time;
  const std::uint32_t hash = static_cast<std::uint32_t>(at.ns()) * 0x61c88647U >> 23;
  return shortest_reading + nanoseconds(hash & reading_spread);
}

Duration Clocks::origin_of(clockid_t clock) const {
  if (is_wall_clock(clock)) return jobs_.epoch + wall_clock_offset_;
  if (clock == CLOCK_PROCESS_CPUTIME_ID || clock == CLOCK_THREAD_CPUTIME_ID) return {};
  // Some programs seed their random numbers from this clock, so it varies with the epoch.
  return uptime_at_start + Duration(jobs_.epoch.ns() % uptime_at_start.ns()) -
         (jobs_.facts == nullptr ? Duration() : jobs_.facts->booted.since_start());
}

Duration Clocks::read_clock(Thread& thread, clockid_t clock) {
  if (clock > CLOCK_TAI) throw BadArgument();
  const Duration taken = time_of_reading(jobs_.now);
  jobs_.now = jobs_.now + taken;
  thread.use_cpu(taken);
  if (clock == CLOCK_PROCESS_CPUTIME_ID) return thread.group->cpu;
  if (clock == CLOCK_THREAD_CPUTIME_ID) return thread.cpu;
  if (clock >= 0) return origin_of(clock) + jobs_.now.since_start();
  // A negative id names the processor time of a process or, with this bit, of a thread.
  constexpr clockid_t of_thread = 4;
  const pid_t named = ~(clock >> 3), owner = named == 0 ? thread.id : jobs_.ids.real_id(named);
  for (const Thread& other : jobs_.threads)
    if (other.id == owner) return (clock & of_thread) != 0 ? other.cpu : other.group->cpu;
  throw BadArgument();
}

// At the start of a step. A wait until a time of day ends when the wall clock shows that time.
void Clocks::follow_wall_clock() {
  const Duration offset = jobs_.facts == nullptr ? Duration() : jobs_.facts->wall_clock_offset;
  if (const Duration jump = offset - std::exchange(wall_clock_offset_, offset);
      jump != Duration()) {
    for (Thread& thread : jobs_.threads) {
      if (thread.on_wall_clock && thread.deadline && !thread.is_held_back())
        thread.deadline = *thread.deadline - jump;
    }
    jobs_.timers.follow_jump(jump);
  }
  Vdso::Clock* const shared = jobs_.vdso.clock();
  if (shared == nullptr) return;
  shared->reading_time = (jobs_.is_server ? shortest_reading : reading_time).ns();
  shared->spread = jobs_.is_server ? reading_spread : 0;
  for (std::size_t id = 0; id < shared->origins.size(); ++id)
    shared->origins[id] = origin_of(static_cast<clockid_t>(id)).ns();
}

Instant Clocks::deadline_of(timespec time, clockid_t clock, bool absolute) const {
  return (absolute ? Instant() - origin_of(clock) : jobs_.now) + duration_of(time);
}

}  // namespace lockstep::sim::supervisor

#endif
