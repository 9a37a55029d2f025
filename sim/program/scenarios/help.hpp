// The subcommand `help`.
#pragma once

#include "support/command_line/word.hpp"

namespace lockstep::sim {

command_line::Word help_word();

}  // namespace lockstep::sim
