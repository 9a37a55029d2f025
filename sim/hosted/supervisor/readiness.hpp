// A server's calls that are known to complete, or to block.
#pragma once
#ifdef __x86_64__

#include <optional>

#include "sim/hosted/supervisor/program_state.hpp"

namespace lockstep::sim::supervisor {

class Shortcuts {
 public:
  explicit Shortcuts(Jobs& jobs) : jobs_(jobs) {}

  bool take_shortcut(Thread& thread);
  bool retry_for_server(Thread& thread);

 private:
  std::optional<bool> is_ready(Thread& thread);

  Jobs& jobs_;
};

}  // namespace lockstep::sim::supervisor

#endif
