// How the fuzzer attacks this protocol, and what it owes then.
#pragma once

#include "sim/world/random_faults/attacks.hpp"

namespace lockstep::sim {

[[nodiscard]] Attacks advanced_bully_attacks();

// A WriteOwed (progress.hpp).
[[nodiscard]] std::optional<Duration> action_owed(const Scenario& scenario, const Harms& harms);

// The size of the value that the verb `act_large` writes.
inline constexpr std::size_t large_action_bytes = std::size_t{12} * 1024;

}  // namespace lockstep::sim
