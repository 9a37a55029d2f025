// Unwinds the stack of a stopped thread with libdw, and names its functions.
#pragma once
#ifdef __x86_64__

#include <string>
#include <vector>

#include "sim/hosted/supervisor/inspection.hpp"
#include "sim/hosted/supervisor/tracee.hpp"

namespace lockstep::sim::supervisor {

struct StackWalk {
  std::vector<Frame> frames = {};  // an inlined function has a frame of its own
  bool is_cut = false;             // the stack is deeper
  std::string problem = {};        // as in Crash
};

// Starts from these registers, which may be those before a signal handler.
[[nodiscard]] StackWalk walk_stack(const Tracee& thread, const Registers& registers);

}  // namespace lockstep::sim::supervisor

#endif
