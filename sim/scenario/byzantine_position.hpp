// The round and phase to which a message belongs.
#pragma once

#include <cstdint>
#include <optional>
#include <string>

namespace lockstep::byzantine {

struct Position {
  std::optional<std::uint64_t> round = {};  // none: no round's partition cuts the message off
  std::string phase = {};                   // the message's name always counts as a phase, too
};

}  // namespace lockstep::byzantine
