// Finds the keys of a scenario that its other keys leave without effect.
#pragma once

#include "sim/world/remarks.hpp"

namespace lockstep::sim {

struct Scenario;

void warn_of_unused_keys(const Scenario& scenario, Remarks& remarks);

}  // namespace lockstep::sim
