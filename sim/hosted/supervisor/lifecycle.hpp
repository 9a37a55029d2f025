// Follows threads and processes as they start and end.
#pragma once
#ifdef __x86_64__

#include "sim/hosted/supervisor/program_state.hpp"

namespace lockstep::sim::supervisor {

class Lifecycle {
 public:
  explicit Lifecycle(Jobs& jobs) : jobs_(jobs) {}

  Thread& add_thread(pid_t id, pid_t process, pid_t parent);
  void on_clone(Thread& thread, bool is_vfork);
  void on_exec(Thread& thread);
  void exit_thread(Thread& thread);
  void reap(Thread& thread, int options = 0);
  void reap_process(pid_t process);
  void note_death(Thread& thread, int status);
  void kill_all();

 private:
  void release_vfork_parent(pid_t child);

  Jobs& jobs_;
};

}  // namespace lockstep::sim::supervisor

#endif
