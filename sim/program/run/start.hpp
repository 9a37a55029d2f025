// The start of every simulator program: reads the command line, runs the subcommand, and turns an
// exception into a message and an exit code.
#pragma once

#include <vector>

#include "sim/program/words.hpp"
#include "sim/world/protocol.hpp"

namespace lockstep::sim {

// As program() in program.hpp, with the given subcommands only. `subcommands` is called after the
// protocols in `more` are registered, because help texts list the protocols.
int start_program(int argc, char** argv, std::vector<Word> (*subcommands)(),
                  std::vector<Protocol> more = {});

// Prints the exception that is being handled, and returns its exit code.
int exit_code_of_failure();

}  // namespace lockstep::sim
