// The state of a Raft server, in the words of a scenario's claims.
#pragma once

#include <string>

#include "core/kv/replica.hpp"

namespace lockstep::sim {

// REQUIRES: raft_format() lists the name.
[[nodiscard]] std::string raft_field(const kv::Replica& server, const std::string& name);

}  // namespace lockstep::sim
