// Generates scenarios in which nothing fails, but some links are slower than others. Every message
// arrives well within the protocol's timeouts, so the scenario asserts that the leader stays.
#pragma once

#include <cstdint>

#include "sim/world/protocol.hpp"

namespace lockstep::sim {

// Whether a campaign uses this seed for such a scenario.
[[nodiscard]] bool tests_uneven_links(const Protocol& protocol, std::uint64_t seed);
// REQUIRES: the protocol's attacks have `timely_links`.
[[nodiscard]] Json draw_uneven_links(const Protocol& protocol, std::uint64_t seed);

}  // namespace lockstep::sim
