// Whether a configuration leaves the API open to other machines (docs/how-to/secure.md).
#pragma once

#include <string>

#include "node/config/config.hpp"

namespace lockstep::node {

// A loopback address, or "localhost". Any other name may lead anywhere.
[[nodiscard]] bool is_here(const Address& address);

// What is lacking and what to do, as a sentence. Empty where only this machine reaches the API,
// where there are HTTPS and tokens, and where it is meant. `has_tokens`: the log has some.
[[nodiscard]] std::string exposure_of(const Config& config, bool has_tokens);

}  // namespace lockstep::node
