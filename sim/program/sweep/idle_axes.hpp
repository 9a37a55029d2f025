// Finds the axes of a sweep whose values all give the same runs.
#pragma once

#include <string>

#include "sim/world/remarks.hpp"

namespace lockstep::sim {

// `runs` is the runs.csv of a whole sweep. Each remark counts all of its runs.
[[nodiscard]] Remarks idle_axes_in(const std::string& runs);

}  // namespace lockstep::sim
