// The operations of a history that a violation names.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "core/base/strong.hpp"
#include "core/base/time.hpp"

namespace lockstep::sim {

// It has all that is needed to find the operation in a trace, without the history.
struct NamedOperation {
  std::uint64_t id = 0;
  NodeId client;
  std::string verb;
  Instant invoked;
  std::optional<Instant> returned = {};   // only if the operation succeeded
  std::optional<std::string> found = {};  // the value that it read
  bool is_rejected = false;               // no valid order of the history has its result

  friend bool operator==(const NamedOperation&, const NamedOperation&) = default;
};

using NamedOperations = std::vector<NamedOperation>;

}  // namespace lockstep::sim
