// The names by which a scenario refers to a type of message and to its fields.
#pragma once

#include <string>
#include <vector>

namespace lockstep::sim {

struct MessageFormat {
  std::string name;                 // "vote_request"
  std::vector<std::string> fields;  // by path, "entries.term", sorted
  friend bool operator==(const MessageFormat&, const MessageFormat&) = default;
};

}  // namespace lockstep::sim
