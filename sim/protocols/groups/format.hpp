// What a scenario of the protocol `groups` may say.
#pragma once

#include "sim/scenario/formats.hpp"

namespace lockstep::sim::sharded {

[[nodiscard]] ProtocolFormat format();

}  // namespace lockstep::sim::sharded
