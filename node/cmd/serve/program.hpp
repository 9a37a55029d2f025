// The program lockstep-serve as a call: the counterpart of sim::program for the generic node.
#pragma once

#include <vector>

#include "sim/world/protocol.hpp"

namespace lockstep::serve {

// Returns the exit code. The node can host the built-in protocols and those in `more`.
int program(int argc, char** argv, std::vector<sim::Protocol> more = {});

}  // namespace lockstep::serve
