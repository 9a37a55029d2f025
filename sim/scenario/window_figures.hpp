// The metrics of a workload's measured window. A run has them if `Workload::window` is set.
#pragma once

#include "sim/scenario/figures.hpp"

namespace lockstep::sim {

[[nodiscard]] const FigureSpecs& window_figures();

}  // namespace lockstep::sim
