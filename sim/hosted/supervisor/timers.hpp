// The kernel's three kinds of timers, on the virtual clocks.
#pragma once
#ifdef __x86_64__

#include <cstdint>
#include <map>
#include <optional>
#include <tuple>
#include <utility>

#include "sim/hosted/supervisor/program_state.hpp"

namespace lockstep::sim::supervisor {

class Timers {
 public:
  struct Timer {
    enum class Kind : std::uint8_t { alarm, posix, file };
    clockid_t clock = CLOCK_MONOTONIC;
    sigevent event{};
    std::pair<pid_t, int> file;  // a process and a descriptor at which a timerfd was last seen
    std::optional<Instant> deadline;
    Duration interval;
    bool on_wall_clock = false;
    bool counts_computing = false;  // which takes no virtual time, so it never fires
  };

  explicit Timers(Jobs& jobs) : jobs_(jobs) {}

  void alarm(Thread& thread);
  void create_posix_timer(Thread& thread);
  void create_timer_file(Thread& thread);
  void access_timer(Thread& thread, Timer::Kind kind, bool sets);
  void fire_timers();
  void delete_posix_timer(Thread& thread);
  void forget(pid_t process);       // by its virtual id
  void follow_jump(Duration jump);  // of the wall clock
  [[nodiscard]] std::optional<Instant> next_deadline() const;
  [[nodiscard]] bool counts_computing_of(pid_t process) const;  // by its virtual id

 private:
  itimerspec set_timer(Timer& timer, const std::optional<itimerspec>& setting, bool absolute);
  bool trigger_timer_file(Timer& timer, int id, std::uint64_t count);

  Jobs& jobs_;
  std::map<std::tuple<pid_t, Timer::Kind, int>, Timer> timers_;  // by virtual process id
  int posix_timers_ = 0, timer_files_ = 0;
};

}  // namespace lockstep::sim::supervisor

#endif
