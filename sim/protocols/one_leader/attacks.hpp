// How the three machines of a node are attacked together.
#pragma once

#include "sim/world/random_faults/attacks.hpp"

namespace lockstep::sim::one_leader {

[[nodiscard]] Attacks attacks();

// A WriteOwed (sim/protocols/advanced_bully/progress.hpp), of guarded values and of messages.
[[nodiscard]] std::optional<Duration> write_owed(const Scenario& scenario, const Harms& harms);

}  // namespace lockstep::sim::one_leader
