// Members that change and lose their disks, as the fuzzer draws them.
#pragma once

#include <vector>

#include "sim/world/random_faults/harms.hpp"
#include "sim/world/random_faults/sketch.hpp"

namespace lockstep::sim {

// wipe, change_members and name_members, each where the stage has it.
[[nodiscard]] std::vector<FaultKind> faults_of_members();

// For a protocol that is told rosters (sim/world/rosters.hpp): its keys, in half of the scenarios.
// REQUIRES: stage.beat.
void draw_rosters(Sketch& sketch, Json& config);
// Whether enough of the members are left, whoever they are by then.
[[nodiscard]] bool rosters_go_on(const Scenario& scenario, const Harms& harms);

}  // namespace lockstep::sim
