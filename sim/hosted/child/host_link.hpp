// The functions through which the simulator (in_process.hpp) and Python's native module call each
// other within one process. The two are separate binaries, so no exception may pass.
#pragma once

#include <cstddef>

namespace lockstep::child {

struct HostLink {
  // One line of the step protocol. It is valid until its writer is called again.
  struct Line {
    const char* text;
    std::size_t size;
  };

  // The simulator sets these before it starts the interpreter.
  void (*work)() = nullptr;
  Line (*answer_call)(Line call) = nullptr;
  // The module sets this before it calls `work`. The text is null if the library has failed.
  Line (*answer_command)(Line command) = nullptr;
};

// The module's HostLink. Change the number whenever the struct changes.
inline constexpr const char* host_link_symbol = "lockstep_host_link_1";

}  // namespace lockstep::child
