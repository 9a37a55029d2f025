#include "sim/hosted/supervisor/jobs.hpp"
#ifdef __x86_64__

#include <sys/syscall.h>

#include <cerrno>

namespace lockstep::sim::supervisor {
namespace {

constexpr Address default_handler = 0, ignoring_handler = 1;  // SIG_DFL and SIG_IGN

}  // namespace

void TrapSignals::note_action(const Thread& thread, Registers call) {
  if (call.argument(1) == 0 || call.argument(3) != sizeof(Action::mask)) return;
  try {
    const auto action = thread.read<Action>(call.argument(1));
    actions_[thread.process_id][static_cast<int>(call.argument(0))] = action;
  } catch (const BadAddress&) {
    return;  // the kernel refuses the call with EFAULT
  }
}

void TrapSignals::note_delivery(const Thread& thread, int signal) {
  const Action action = action_of(thread.process_id, signal);
  if (action.handler > ignoring_handler && (action.flags & SA_RESETHAND) != 0)
    actions_[thread.process_id].erase(signal);
}

void TrapSignals::note_fork(pid_t parent, pid_t child) {
  if (const auto found = actions_.find(parent); found != actions_.end())
    actions_[child] = found->second;
}

// A new program inherits only the signals that are ignored.
void TrapSignals::note_exec(pid_t process) {
  for (auto& [signal, action] : actions_[process])
    action = {action.handler == ignoring_handler ? ignoring_handler : default_handler};
}

TrapSignals::Action TrapSignals::action_of(pid_t process, int signal) const {
  const auto found = actions_.find(process);
  return found != actions_.end() && found->second.contains(signal) ? found->second.at(signal)
                                                                   : Action();
}

bool TrapSignals::is_reentrant(pid_t process, int signal) const {
  const Action action = action_of(process, signal);
  return action.handler > ignoring_handler && (action.flags & SA_NODEFER) != 0;
}

void TrapSignals::repair(Thread& thread, int signal, std::optional<bool> was_blocked) {
  const Action action = action_of(thread.process_id, signal);
  const bool has_handler = action.handler > ignoring_handler;
  if (!was_blocked) was_blocked = has_handler && !thread.catches(signal);
  if (action.handler == ignoring_handler || (has_handler && *was_blocked))
    install(thread, signal, action);
  if (*was_blocked) thread.exchange_blocked_signals(thread.blocked_signals() | signal_bit(signal));
}

// The action is passed on the thread's stack, whose bytes are put back afterwards.
void TrapSignals::install(Thread& thread, int signal, const Action& action) {
  const Address place = thread.registers().rsp / sizeof action * sizeof action;
  long result = 0;
  try {
    const auto bytes = thread.read<Action>(place);
    thread.write(place, action);
    result = jobs_.execution.inject_call(
        thread, SYS_rt_sigaction,
        {static_cast<Address>(signal), place, 0, sizeof action.mask, own_call_mark});
    thread.write(place, bytes);
  } catch (const BadAddress&) {
    result = -EFAULT;
  }
  if (result != 0)
    jobs_.report_refusal("has lost its handler of signal " + std::to_string(signal) +
                         ", which Lockstep could not restore");
}

}  // namespace lockstep::sim::supervisor

#endif
