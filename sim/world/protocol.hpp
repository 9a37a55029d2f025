// Protocol: all that the simulator knows of a protocol, in one record. Our own are listed in
// sim/protocols/built_in.cpp; a program may add others (sim/world/registry.hpp).
#pragma once

#include <optional>

#include "sim/scenario/formats.hpp"
#include "sim/world/outcome.hpp"
#include "sim/world/random_faults/attacks.hpp"

namespace lockstep::sim {

struct Protocol {
  ProtocolFormat format;           // its name, and what a scenario may say of it
  RunFunction run = nullptr;       // one run, in a world of its own
  std::optional<Attacks> attacks;  // none: nobody draws scenarios of it, and it owes nothing
};

}  // namespace lockstep::sim
