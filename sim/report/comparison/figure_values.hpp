// The numbers of a plot for a reader: in the words and units of the plot's own axes.
#pragma once

#include "sim/report/comparison/overview.hpp"
#include "sim/report/comparison/plot_svg.hpp"

namespace lockstep::sim {

// `table` is one of table_of_figure(). Its columns get headings in place of x, y, low and high.
[[nodiscard]] Overview::Table with_plot_headings(Overview::Table table, const PlotLabels& labels);

// The points of a plot in little room, without their intervals: a column for each x or quantile,
// and a row for each series. The caption is the plotted quantity. It has no rows if the plot is of
// another kind or has too many points. The marks below show which points are incomplete.
[[nodiscard]] Overview::Table values_of_plot(const Overview::Table& numbers,
                                             const PlotLabels& labels);

struct ValueMark {
  const char* sign;
  const char* meaning;
};
inline constexpr ValueMark bounded_mark{"≥", "a lower bound"};
inline constexpr ValueMark partial_mark{"*", "some runs or operations have no value"};
inline constexpr ValueMark not_passed_mark{"†", "some runs did not pass"};

}  // namespace lockstep::sim
