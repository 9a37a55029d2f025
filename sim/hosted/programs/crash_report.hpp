// Words the stack of a server's crash, and says which crashes are the same.
#pragma once

#include <string>
#include <vector>

#include "sim/hosted/programs/printed_stack.hpp"
#include "sim/hosted/supervisor/inspection.hpp"

namespace lockstep::sim::programs {

// All members are empty if there is no stack.
struct CrashReport {
  std::string place = {};  // " in apply_entry"
  // For Violation::cause: the signal and the innermost frames of the program's own code. It has
  // nothing that differs between seeds or nodes.
  std::string cause = {};
  std::vector<std::string> lines = {};  // a heading, and the frames
};

// `crash` may be null. `printed` is the stack trace that the program has just logged, if any.
[[nodiscard]] CrashReport report_of_crash(const supervisor::Crash* crash,
                                          const PrintedStack& printed);

}  // namespace lockstep::sim::programs
