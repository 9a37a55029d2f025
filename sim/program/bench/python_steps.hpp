// The part of `bench sim` that measures a protocol written in Python.
#pragma once

#include <vector>

namespace lockstep::sim {

// One value for each run, or none if python3 is not installed.
[[nodiscard]] std::vector<double> python_steps_per_second(int runs);

}  // namespace lockstep::sim
