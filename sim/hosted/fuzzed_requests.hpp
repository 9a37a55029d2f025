// The requests of a hosted protocol that the fuzzer sends itself, and not through clients.
#pragma once

#include <vector>

#include "sim/scenario/protocol_description.hpp"

namespace lockstep::hosted {

// As generated_requests(), but the result refers to the description.
[[nodiscard]] std::vector<const PayloadType*> fuzzed_requests(const Description& description);

}  // namespace lockstep::hosted
