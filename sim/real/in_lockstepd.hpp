// The protocols for which `run --on processes` starts lockstepd
// (node/harness/protocols/registry.cpp). All others run on the generic node.
#pragma once

#include <array>
#include <string_view>

namespace lockstep::sim {

inline constexpr std::array<std::string_view, 6> protocols_in_lockstepd{
    "raft", "advanced_bully", "lamport", "flood", "store", "groups"};

}  // namespace lockstep::sim
