// The operations and rules that the client of a whole program adds to those of its protocol.
#pragma once

#include "sim/scenario/formats.hpp"

namespace lockstep::sim {

// The format itself, or a copy that lives as long as the process and also has the names in
// `config.client.operations` and `config.client.rules`.
[[nodiscard]] const ProtocolFormat& with_client_words(const ProtocolFormat& format, Reader& top);

}  // namespace lockstep::sim
