// How the fuzzer attacks this protocol, and what it owes then.
#pragma once

#include "sim/world/random_faults/attacks.hpp"

namespace lockstep::sim {

[[nodiscard]] Attacks advanced_bully_attacks();

// A WriteOwed (progress.hpp).
[[nodiscard]] std::optional<Duration> action_owed(const Scenario& scenario, const Harms& harms);

// The size of the value that the verb `act_large` writes.
inline constexpr std::size_t large_action_bytes = std::size_t{12} * 1024;

// action_owed for a checker that sees for itself whether the current voters keep a quorum.
[[nodiscard]] std::optional<Duration> election_action_owed(const Scenario& scenario,
                                                           const Harms& harms);

// The sum of the weights without the `lost` heaviest.
[[nodiscard]] std::uint64_t weight_without(std::vector<std::uint64_t> weights, std::size_t lost);

}  // namespace lockstep::sim
