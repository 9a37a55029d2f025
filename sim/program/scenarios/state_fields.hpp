// Describes the fields of a node's state that assertions can name in the built-in protocols.
#pragma once

#include <vector>

#include "sim/scenario/key_catalog.hpp"

namespace lockstep::sim {

struct ProtocolFormat;

[[nodiscard]] std::vector<DeclaredKey> state_field_keys(const ProtocolFormat& format);

}  // namespace lockstep::sim
