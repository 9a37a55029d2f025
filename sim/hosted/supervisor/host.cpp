#include "sim/hosted/supervisor/host.hpp"

#include <unistd.h>

#include "sim/hosted/supervisor/launch.hpp"

namespace lockstep::sim::supervisor {

std::shared_ptr<Host> Host::shared() {
  thread_local std::weak_ptr<Host> current;
  std::shared_ptr<Host> host = current.lock();
  if (!host) current = host = std::make_shared<Host>();
  return host;
}

Host::Host() {
  sigevent event{};
  event.sigev_notify = SIGEV_THREAD_ID;
  event.sigev_signo = SIGRTMIN;
  event._sigev_un._tid = gettid();
  if (timer_create(CLOCK_MONOTONIC, &event, &timer_) != 0) throw_errno("cannot create a timer");
  struct sigaction action {};
  action.sa_handler = [](int) {};
  sigaction(SIGRTMIN, &action, &previous_action_);

  // If the host refuses this, runs are slower but give the same results.
  if (sched_getaffinity(0, sizeof allowed_, &allowed_) != 0) return;
  cpu_set_t current{};
  CPU_SET(static_cast<std::size_t>(sched_getcpu()), &current);
  sched_setaffinity(0, sizeof current, &current);
}

Host::~Host() {
  sched_setaffinity(0, sizeof allowed_, &allowed_);
  timer_delete(timer_);
  sigaction(SIGRTMIN, &previous_action_, nullptr);
}

Host::Ticking::Ticking(const Host& host) : timer_(host.timer_) {
  const itimerspec periodic{{0, tick.ns()}, {0, tick.ns()}};
  timer_settime(timer_, 0, &periodic, nullptr);
}

Host::Ticking::~Ticking() {
  const itimerspec off{};
  timer_settime(timer_, 0, &off, nullptr);
}

}  // namespace lockstep::sim::supervisor
