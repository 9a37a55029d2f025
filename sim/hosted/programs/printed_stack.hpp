// Reads the stack trace that the runtime of a language has printed: Go, Python, Java, Node.js, Rust
// or a sanitizer.
#pragma once

#include <string>
#include <vector>

#include "sim/hosted/supervisor/inspection.hpp"

namespace lockstep::sim::programs {

struct PrintedStack {
  std::string kind;                            // "panic", or the type of a Python exception
  std::vector<supervisor::Frame> frames = {};  // the innermost first
};

// The lines are those of one trace, without empty ones. Other lines may be among them.
[[nodiscard]] PrintedStack read_printed_stack(const std::vector<std::string>& lines);

}  // namespace lockstep::sim::programs
