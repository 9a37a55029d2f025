// Translates between real process ids and the seeded ones that the program sees.
#pragma once
#ifdef __x86_64__

#include <initializer_list>
#include <map>
#include <vector>

#include "sim/hosted/supervisor/program_state.hpp"

namespace lockstep::sim::supervisor {

class ProcessIds {
 public:
  explicit ProcessIds(Jobs& jobs);

  static void add_id_calls(CallTable& table);
  void translate_sender(siginfo_t& signal) const;
  void translate_signal_records(Thread& thread, long size) const;
  void wait_for_child(Thread& thread);
  [[nodiscard]] pid_t virtual_id(pid_t real) const;
  [[nodiscard]] pid_t real_id(pid_t seen) const;
  long attempt_with_real_ids(Thread& thread, std::initializer_list<int> arguments);
  void add(pid_t real);
  [[nodiscard]] bool knows(pid_t real) const { return virtual_ids_.contains(real); }
  [[nodiscard]] pid_t first_real_id() const { return real_ids_.front(); }

 private:
  void control_file(Thread& thread);

  Jobs& jobs_;
  pid_t first_virtual_id_;
  std::vector<pid_t> real_ids_;         // by virtual id, counted from the first
  std::map<pid_t, pid_t> virtual_ids_;  // by real id
};

}  // namespace lockstep::sim::supervisor

#endif
