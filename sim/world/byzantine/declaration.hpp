// Functions that complete a Byzantine declaration and attach it to a protocol.
#pragma once

#include <functional>
#include <string>
#include <vector>

#include "sim/scenario/byzantine_declaration.hpp"

namespace lockstep::sim {
struct ProtocolFormat;
}

namespace lockstep::byzantine {

// Takes the round from the first of these paths that the message has.
[[nodiscard]] std::function<Position(const Payload&)> position_in_fields(
    std::vector<std::string> round, std::string phase = {});

// Stores the declaration in the format, and adds the invariants that follow from it.
void attach(sim::ProtocolFormat& format, Declaration declaration);

}  // namespace lockstep::byzantine
