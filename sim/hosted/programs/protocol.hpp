// The protocol `programs`, whose nodes are unmodified servers with sockets and files.
#pragma once

#include "sim/world/protocol.hpp"

namespace lockstep::sim::programs {

[[nodiscard]] Protocol programs_protocol();

}  // namespace lockstep::sim::programs
