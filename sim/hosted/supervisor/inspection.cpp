#include "sim/hosted/supervisor/inspection.hpp"

#include <utility>

#include "sim/hosted/supervisor/jobs.hpp"

namespace lockstep::sim::supervisor {

#ifdef __x86_64__
void set_hooks(Process& program, Hooks hooks) {
  dynamic_cast<Supervisor&>(program).jobs().hooks = std::move(hooks);
}

std::vector<StoppedProcess> stopped_processes_of(Process& program) {
  Jobs& jobs = dynamic_cast<Supervisor&>(program).jobs();
  std::vector<StoppedProcess> processes;
  std::set<pid_t> seen;
  for (const Thread& thread : jobs.threads) {
    if (thread.is_alive() && seen.insert(thread.process_id).second)
      processes.push_back(jobs.crashes.stopped_process(thread, 0));
  }
  return processes;
}
#else
void set_hooks(Process&, Hooks) {}
std::vector<StoppedProcess> stopped_processes_of(Process&) { return {}; }
#endif

}  // namespace lockstep::sim::supervisor
