// The invented machine of a server.
#pragma once
#ifdef __x86_64__

#include <optional>

#include "sim/hosted/supervisor/cleaner.hpp"
#include "sim/hosted/supervisor/program_state.hpp"

namespace lockstep::sim::supervisor {

class InventedMachine {
 public:
  explicit InventedMachine(Jobs& jobs) : jobs_(jobs) {}

  static void add_machine_calls(CallTable& table);
  static void add_unsupported_calls(CallTable& table);
  void enter_machine() const;

 private:
  void create_ipc_object(Thread& thread);

  Jobs& jobs_;
  std::optional<Cleaner> ipc_cleaner_;
};

}  // namespace lockstep::sim::supervisor

#endif
