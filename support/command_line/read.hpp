// A line, taken apart by Boost.Program_options, whose headers no other file sees.
#pragma once

#include <string>
#include <vector>

#include "support/command_line/help.hpp"

namespace lockstep::command_line {

struct GivenFlag {
  std::string name;            // as it was written: "--seed", "-o"
  std::string value;           // empty of a switch that stands alone
  const Flag* flag = nullptr;  // null: there is none of that name
  std::size_t place = 0;       // so many arguments stood before it
  bool has_value = false;      // behind "=", or as the flag takes one
};

struct Line {
  Path path;
  std::vector<GivenFlag> flags;
  std::vector<std::string> arguments;  // also what a word of no such name was to be
  bool help = false;
  std::string completion;  // for which shell
};

// `line` has the program as its path. Throws BadUsage for a flag without its value, and leaves all
// else to be judged.
void read(std::vector<std::string> words, Line& line);

// The flag of that name that stands nearest to the end of the path; null: there is none.
[[nodiscard]] const Flag* flag_of(const Path& path, const std::string& name);

}  // namespace lockstep::command_line
