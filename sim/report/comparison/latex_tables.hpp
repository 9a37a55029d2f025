// The tables of a paper, as floats with estimated heights. All captions are LaTeX.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "sim/report/comparison/overview.hpp"
#include "sim/report/comparison/paper.hpp"

namespace lockstep::sim {

// What a float takes of the columns, in points. A broad float spans both.
[[nodiscard]] std::size_t float_height(std::size_t content, std::size_t caption_letters,
                                       bool broad);

// A long table continues in further floats. Empty if the table has no row below its headings.
[[nodiscard]] PaperPiece table_piece(const Overview::Table& table, std::string_view caption);

// The values_of_plot() of several plots, one below the other, in one float.
struct PlotValues {
  std::string name;  // LaTeX, as in "Fig.~2a"
  Overview::Table table;
};
[[nodiscard]] PaperPiece values_piece(const std::vector<PlotValues>& plots,
                                      std::string_view caption);

// A row for each scenario, in as many floats as that needs. The first has the label "setup".
[[nodiscard]] std::vector<PaperPiece> set_up_pieces(const std::vector<Overview::SetUp>& set_ups);

}  // namespace lockstep::sim
