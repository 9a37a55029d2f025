#include "sim/hosted/supervisor/host.hpp"

#include <sys/syscall.h>
#include <sys/wait.h>
#include <ucontext.h>
#include <unistd.h>

#include "sim/hosted/supervisor/launch.hpp"

// The thread sanitizer runs handlers later, on a copy of the registers, so a wait would never end.
// It does not intercept this other name of sigaction() in glibc.
#ifdef __SANITIZE_THREAD__
extern "C" int set_signal_action(int, const struct sigaction*,
                                 struct sigaction*) __asm__("__sigaction");
#else
static constexpr auto set_signal_action = sigaction;
#endif

namespace lockstep::sim::supervisor {
namespace {

// The kernel is about to restart the interrupted call. If that waits for a tracee, add WNOHANG.
[[gnu::no_sanitize("thread")]] void end_wait_for_tracee(int, siginfo_t*,
                                                        [[maybe_unused]] void* context) {
#ifdef __x86_64__
  greg_t* const registers = static_cast<ucontext_t*>(context)->uc_mcontext.gregs;
  const auto* const code = reinterpret_cast<const unsigned char*>(registers[REG_RIP]);
  if (registers[REG_RAX] == SYS_wait4 && registers[REG_RDX] == __WALL && code[0] == 0x0f &&
      code[1] == 0x05)
    registers[REG_RDX] |= WNOHANG;
#endif
}

void set_ticks(timer_t timer, Duration period) {
  const itimerspec setting{{0, period.ns()}, {0, period.ns()}};
  timer_settime(timer, 0, &setting, nullptr);
}

}  // namespace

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
  action.sa_sigaction = end_wait_for_tracee;
  action.sa_flags = SA_SIGINFO | SA_RESTART;
  set_signal_action(SIGRTMIN, &action, &previous_action_);

  // If the host refuses this, runs are slower but give the same results.
  if (sched_getaffinity(0, sizeof allowed_, &allowed_) != 0) return;
  cpu_set_t current{};
  CPU_SET(static_cast<std::size_t>(sched_getcpu()), &current);
  sched_setaffinity(0, sizeof current, &current);
}

Host::~Host() {
  sched_setaffinity(0, sizeof allowed_, &allowed_);
  timer_delete(timer_);
  set_signal_action(SIGRTMIN, &previous_action_, nullptr);
}

Host::Ticking::Ticking(const Host& host) {
  if (!host.keeps_ticking_) set_ticks(*(timer_ = host.timer_), tick);
}

Host::Ticking::~Ticking() {
  if (timer_) set_ticks(*timer_, Duration());
}

void Host::keep_ticking() {
  keeps_ticking_ = true;
  set_ticks(timer_, tick);
}

}  // namespace lockstep::sim::supervisor
