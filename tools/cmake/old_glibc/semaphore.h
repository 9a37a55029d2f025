// Adds sem_clockwait (glibc 2.30).
#pragma once

#include_next <semaphore.h>

#if !__GLIBC_PREREQ(2, 30)
#include <errno.h>
#include <time.h>

// sem_timedwait follows the wall clock. If that clock jumps ahead, the wait continues.
inline int sem_clockwait(sem_t* semaphore, clockid_t clock, const timespec* deadline) noexcept {
  constexpr long second = 1'000'000'000;
  const auto nanoseconds_of = [](clockid_t which) {
    timespec now{};
    clock_gettime(which, &now);
    return now.tv_sec * second + now.tv_nsec;
  };
  const long end = deadline->tv_sec * second + deadline->tv_nsec;
  for (long left = end - nanoseconds_of(clock);;) {
    const long wall_end = nanoseconds_of(CLOCK_REALTIME) + left;
    const timespec until{wall_end / second, wall_end % second};
    if (sem_timedwait(semaphore, &until) == 0) return 0;
    if (errno != ETIMEDOUT) return -1;
    left = end - nanoseconds_of(clock);
    if (left <= 0) return -1;
  }
}
#endif
