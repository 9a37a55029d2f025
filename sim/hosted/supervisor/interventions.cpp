#include "sim/hosted/supervisor/interventions.hpp"

#include <algorithm>
#include <csignal>

#include "sim/hosted/supervisor/jobs.hpp"

namespace lockstep::sim::supervisor {

#ifdef __x86_64__
namespace {

Jobs& jobs_of(Process& program) { return dynamic_cast<Supervisor&>(program).jobs(); }

bool leads_process(const Thread& thread) {
  return thread.id == thread.process_id && thread.wait != Wait::gone;
}

}  // namespace

std::vector<ServerProcess> processes_of(Process& program) {
  std::vector<ServerProcess> processes;
  for (const Thread& thread : jobs_of(program).threads) {
    const ThreadGroup& group = *thread.group;
    // A process without a name has not executed its command yet.
    if (!leads_process(thread) || !group.origin || group.name.empty()) continue;
    std::string line = thread.proc_file("cmdline");
    std::ranges::replace(line, '\0', ' ');
    line.erase(line.find_last_not_of(' ') + 1);
    // The program's folder belongs to the host.
    if (line.starts_with('/')) line.erase(0, line.rfind('/', line.find(' ')) + 1);
    processes.push_back({thread.id, line.empty() ? group.name : line,
                         thread.parent_id == 0 ? std::optional(*group.origin) : std::nullopt});
  }
  return processes;
}

void terminate_processes(Process& program) {
  Jobs& jobs = jobs_of(program);
  for (Thread& thread : jobs.threads) {
    if (!leads_process(thread)) continue;
    thread.group->command.clear();  // a start script may end before its server
    if (kill(thread.id, SIGTERM) != 0) throw_errno("cannot send SIGTERM to a server");
  }
  jobs.signals_pending = true;
  ++jobs.changes;
}

bool kill_process(Process& program, const ServerProcess& victim) {
  Jobs& jobs = jobs_of(program);
  const auto origin = std::ranges::find(jobs.threads, victim.id, &Thread::id)->group->origin;
  const auto is_hit = [&](const Thread& thread) {
    return victim.main_of ? thread.group->origin == origin : thread.process_id == victim.id;
  };
  const auto remains = [&](const Thread& thread) {
    return thread.is_alive() && thread.group->origin && !is_hit(thread);
  };
  if (std::ranges::none_of(jobs.threads, remains)) return false;
  const AdoptOrphans adopt;
  for (Thread& thread : jobs.threads) {
    if (!leads_process(thread) || !is_hit(thread)) continue;
    thread.group->command.clear();  // the other commands go on
    if (kill(thread.id, SIGKILL) != 0) throw_errno("cannot kill a process of a server");
    jobs.lifecycle.reap_process(thread.id);
  }
  jobs.threads.remove_if([](const Thread& thread) { return thread.wait == Wait::gone; });
  return true;
}

void start_companion(Process& program, const std::vector<std::string>& arguments) {
  Jobs& jobs = jobs_of(program);
  jobs.starter.start_command(jobs.command, arguments, true);
}
#else
// No program runs in virtual time here.
std::vector<ServerProcess> processes_of(Process&) { return {}; }
void terminate_processes(Process&) {}
bool kill_process(Process&, const ServerProcess&) { return false; }
void start_companion(Process&, const std::vector<std::string>&) {}
#endif

}  // namespace lockstep::sim::supervisor
