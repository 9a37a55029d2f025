// What --help and --completion print.
#pragma once

#include <string>
#include <vector>

#include "support/command_line/word.hpp"

namespace lockstep::command_line {

// The words from the program to the one that is meant.
using Path = std::vector<const Word*>;

[[nodiscard]] std::string name_of(const Path& path);  // "lockstep bench sim"
[[nodiscard]] std::string help_of(const Path& path);
// A script that completes words, flags, their values and file names; for `source`. `more` are words
// that somebody else takes before they reach the program.
[[nodiscard]] std::string bash_completion(const Word& program,
                                          const std::vector<std::string>& more);

}  // namespace lockstep::command_line
