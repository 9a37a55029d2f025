// What several results say together, for a page (sim/report/comparison/overview.hpp). A result is a
// folder of a run, a sweep or a study, a figure (.svg), or an outline (.json). Figures that lie in
// a folder, or in `figures` in it, come with it.
#pragma once

#include <string>
#include <vector>

#include "sim/base/stats/bootstrap.hpp"
#include "sim/report/comparison/overview.hpp"

namespace lockstep::sim {

struct OverviewWanted {
  std::vector<std::string> columns;  // of the statistics; see ChosenColumns
  // Figures come with the numbers that lie beside them; statistics are of named columns alone.
  bool paper = false;
  Bootstrap how;
};

// Throws NoRun and BrokenRun (sim/program/results/tables/compared_run.hpp).
[[nodiscard]] Overview overview_of(const std::vector<std::string>& results,
                                   const OverviewWanted& wanted);

}  // namespace lockstep::sim
