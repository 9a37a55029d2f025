// The `lockstep` program as a call. With protocols of one's own in it:
//
//   int main(int argc, char** argv) {
//     return lockstep::sim::program(argc, argv, {ring_election()});
//   }
#pragma once

#include <vector>

#include "sim/world/protocol.hpp"

namespace lockstep::sim {

// The exit code (exit_codes.hpp). Once in a process: when that ends afterwards, static objects are
// not destroyed, since SimGrid would take long.
int program(int argc, char** argv, std::vector<Protocol> more = {});

}  // namespace lockstep::sim
