// Validates the service that a hosted protocol declares, and fills in what follows from it.
#pragma once

#include "sim/scenario/protocol_description.hpp"

namespace lockstep::hosted {

// Gives the operations their fields and, unless the protocol has its own client, lists them among
// the requests. Does nothing without a service. Throws std::invalid_argument.
void complete_service(Description& description);

}  // namespace lockstep::hosted
