// Finds the Python interpreter for a protocol, and gives it the package `lockstep`.
//
// This program contains the package, so a protocol runs wherever the program does, and both sides
// always have the same version. The package is unpacked into a cache folder of the current user,
// from which Python imports it and where Python keeps its bytecode.
#pragma once

#include <string>
#include <vector>

namespace lockstep::child {

// Whether LOCKSTEP_PYTHON, or else python3 in PATH, can be run.
[[nodiscard]] bool has_interpreter();

// The command that serves the protocol in this file. Throws std::runtime_error if there is no
// interpreter, or no folder for the package.
[[nodiscard]] std::vector<std::string> interpreter_command(const std::string& protocol);

// The path of Python's native module (native/module.cpp), or "off" if there is none. The variable
// LOCKSTEP_NATIVE replaces it.
[[nodiscard]] std::string native_module();

}  // namespace lockstep::child
