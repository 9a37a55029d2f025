// The figures of a paper, alone or side by side, and the tables of their numbers.
#pragma once

#include <map>
#include <string>
#include <vector>

#include "sim/report/comparison/overview.hpp"
#include "sim/report/comparison/paper.hpp"

namespace lockstep::sim {

// One figure of the overview, in a float of its own.
[[nodiscard]] PaperPiece figure_piece(const Overview& overview, std::size_t place,
                                      const std::string& file);

// The caption names the figure by its number if both stand in one document, and else by its title.
[[nodiscard]] PaperPiece numbers_piece(const Overview& overview, std::size_t place, bool by_number);

struct PartFigures {
  PaperPiece floats;                              // rows of panels, with one caption for each float
  PaperPiece values;                              // a table of what they show
  std::map<std::size_t, std::string> references;  // for each figure, LaTeX that prints as "2a"
  bool is_in_paper = false;
};
[[nodiscard]] PartFigures figures_of_part(const Overview& overview, std::size_t number,
                                          const std::vector<std::string>& files);

}  // namespace lockstep::sim
