// The value of --consistency-models, for `maelstrom test` and `lin`.
#pragma once

#include <algorithm>
#include <sstream>
#include <string>
#include <vector>

#include "sim/check/isolation/isolation.hpp"
#include "support/command_line/value.hpp"

namespace lockstep::sim::maelstrom {

// There are too many names to list them all in an error.
inline command_line::Value model_list(std::vector<std::string>& to) {
  return command_line::read_by([&to](std::string text) {
    std::replace(text.begin(), text.end(), ',', ' ');
    std::istringstream names(text);
    for (std::string name; names >> name; to.push_back(name)) {
      if (std::count(model_names().begin(), model_names().end(), name) > 0) continue;
      throw command_line::BadValue(
          "'" + name +
          "' is not a model for transactions; use read-committed, snapshot-isolation, "
          "serializable, strict-serializable or another model from docs/reference/maelstrom.md");
    }
  });
}

}  // namespace lockstep::sim::maelstrom
