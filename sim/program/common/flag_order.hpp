// The order of a subcommand's flags in its help.
#pragma once

#include <algorithm>
#include <initializer_list>
#include <string_view>

#include "support/command_line/word.hpp"

namespace lockstep::sim {

// Moves the everyday flags to the front, in the given order. The others keep theirs.
inline void list_first(command_line::Word& word, std::initializer_list<std::string_view> names) {
  auto next = word.flags.begin();
  for (const std::string_view name : names) {
    const auto found = std::find_if(
        next, word.flags.end(), [&](const command_line::Flag& flag) { return flag.name == name; });
    if (found != word.flags.end()) std::rotate(next++, found, found + 1);
  }
}

}  // namespace lockstep::sim
