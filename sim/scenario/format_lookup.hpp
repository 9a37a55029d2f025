// Finds the format of a protocol. The registry (sim/world/registry.cpp) defines these functions,
// and the parser gets them through its tables (sim/scenario/parser_tables.hpp).
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "sim/scenario/formats.hpp"

// Code outside the layers refers to sim/cmd/registration.cpp, so that the linker takes that file
// from the library even if the program is built without Lockstep's CMake targets.
#ifndef LOCKSTEP_IN_LAYER
extern "C" void lockstep_register_protocols();
[[gnu::used]] static void (*const lockstep_registration)() = lockstep_register_protocols;
#endif

namespace lockstep::sim {

// Whether a scenario's `protocol` is the path of a program, such as "ring.py", rather than a name.
[[nodiscard]] inline bool names_program(std::string_view protocol) {
  return protocol.find_first_of("./") != std::string_view::npos;
}

// The protocols that a scenario can select by name.
[[nodiscard]] std::vector<std::string> protocol_names();
// REQUIRES: one of protocol_names().
[[nodiscard]] const ProtocolFormat& format_named(std::string_view name);
// Runs the program when it is first named. Throws std::runtime_error.
[[nodiscard]] const ProtocolFormat& format_of_program(const std::string& path);

}  // namespace lockstep::sim
