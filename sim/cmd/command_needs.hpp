// Finds out from a command line which parts of the simulator the command needs, before the command
// has any effect. The answer may be more than the command needs, but is never less.
#pragma once

#include <cstdint>
#include <set>
#include <string>
#include <vector>

namespace lockstep::sim {

// The subcommands of a program. Each set contains those before it; see sim/cmd/partial.cmake.
enum class Subcommands : std::uint8_t { run, fuzz, engine, whole };

struct CommandNeeds {
  Subcommands subcommands = Subcommands::run;
  bool hosted = false;  // a protocol that is a program, such as ring.py
  std::set<std::string> built_in;
};

// The arguments begin with the subcommand. Reads the scenarios and result folders that they name,
// but runs no protocol. The command itself reports the mistakes in them.
[[nodiscard]] CommandNeeds needs_of(const std::vector<std::string>& arguments);

// The name of the program that is quickest to build.
[[nodiscard]] std::string smallest_program(const CommandNeeds& needs);

}  // namespace lockstep::sim
