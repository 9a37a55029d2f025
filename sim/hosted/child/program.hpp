// A protocol that a program in any language implements (docs/reference/step_protocol.md).
#pragma once

#include <filesystem>

#include "sim/world/protocol.hpp"

namespace lockstep::child {

// Runs the program at this absolute path to get its description. Throws std::runtime_error with a
// message that names the file, after printing the program's traceback, if any, to stderr.
[[nodiscard]] sim::Protocol load_program(const std::filesystem::path& path);

}  // namespace lockstep::child
