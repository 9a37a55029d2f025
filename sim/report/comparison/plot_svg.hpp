// What a paper reads from the SVG file of a plot: its size, its labels, and where its title and
// caption are. The last two rely on how matplotlib writes the figures of `lockstep plot`, in every
// release. Any other image has no labels and is never cropped.
#pragma once

#include <string>
#include <string_view>

#include "sim/report/comparison/overview.hpp"

namespace lockstep::sim {

// In points; 0 if the file does not say.
struct PlotSize {
  double width = 0, height = 0;
};
[[nodiscard]] PlotSize size_of_plot(std::string_view svg);

// As they are printed, with their units; empty if the plot has none.
struct PlotLabels {
  std::string x, y, legend;
  std::string colours = {};  // of a heat map
};
[[nodiscard]] PlotLabels labels_of_plot(std::string_view svg);

// Without the title above the plot and the caption below it, since LaTeX prints both.
[[nodiscard]] std::string cropped_plot(const std::string& svg);

// A plot without a title is named after its axes. Neither text ends in a full stop.
struct PlotCaption {
  std::string title, details;
};
[[nodiscard]] PlotCaption caption_of_plot(const Overview::Figure& figure);

}  // namespace lockstep::sim
