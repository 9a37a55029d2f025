// A paper to begin with over several results: architecture and algorithms of their protocols, the
// set-up, questions, figures and their tables, and comments that say what is left to write. It
// compiles with pdflatex, without the class IEEEtran as an article of two columns.
#pragma once

#include <string>
#include <vector>

#include "sim/report/comparison/overview.hpp"
#include "sim/report/comparison/paper.hpp"

namespace lockstep::sim {

// `figures`: the file of each of the overview's, as \includegraphics takes it; of plain letters.
// The files show the cropped_plot().
[[nodiscard]] Paper paper_of(const Overview& overview, const std::vector<std::string>& figures);

}  // namespace lockstep::sim
