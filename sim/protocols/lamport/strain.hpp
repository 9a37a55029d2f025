// Random scenarios of the Lamport log that strain its resources: slow links under a large backlog.
// Also the time that the log may need for them.
#pragma once

#include <optional>

#include "core/lamport/config.hpp"
#include "sim/scenario/scenario.hpp"
#include "sim/world/random_faults/harms.hpp"
#include "sim/world/random_faults/sketch.hpp"

namespace lockstep::sim {

// Limits the links and perhaps the disks, and returns large messages at a rate that they can carry.
// Then keeps some nodes away for long enough to miss many of them.
[[nodiscard]] Json draw_lamport_backlog(Sketch& sketch);

// The time to copy everything that was posted until the last fault. Nothing: the load is too high
// for the links, the disks or the window.
[[nodiscard]] std::optional<Duration> time_for_backlog(const Scenario& scenario,
                                                       const lamport::Config& config,
                                                       const Harms& harms, Duration way);

}  // namespace lockstep::sim
