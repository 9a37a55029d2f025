#include "sim/report/comparison/plot_svg.hpp"

#include <fmt/core.h>

#include <algorithm>
#include <array>
#include <charconv>
#include <utility>
#include <vector>

#include "sim/report/comparison/stored_marks.hpp"

namespace lockstep::sim {
namespace {

// Empty if one of the marks is missing.
std::string_view svg_between(std::string_view svg, std::string_view begin, std::string_view end) {
  const auto from = svg.find(begin);
  if (from == svg.npos) return {};
  const auto until = svg.find(end, from + begin.size());
  if (until == svg.npos) return {};
  return svg.substr(from + begin.size(), until - from - begin.size());
}

std::vector<std::string_view> all_svg_between(std::string_view svg, std::string_view begin,
                                              std::string_view end) {
  std::vector<std::string_view> all;
  for (auto at = svg.find(begin); at != svg.npos; at = svg.find(begin, at + 1))
    all.push_back(svg_between(svg.substr(at), begin, end));
  return all;
}

// The groups whose id begins with `id`. Matplotlib indents a group by its depth.
std::vector<std::string_view> svg_groups(std::string_view svg, std::size_t depth,
                                         std::string_view id) {
  const std::string line = "\n" + std::string(depth, ' ');
  return all_svg_between(svg, fmt::format("{}<g id=\"{}", line, id), line + "</g>");
}

double svg_number(std::string_view text) {
  double value = 0;
  std::from_chars(text.data(), text.data() + text.size(), value);
  return value;
}

// The letters are outlines, and each line of them follows a comment with its text.
std::string svg_words(std::string_view text) {
  std::string words;
  for (const std::string_view line : all_svg_between(text, "<!-- ", " -->"))
    words += fmt::format("{}{}", words.empty() ? "" : " ", line);
  for (const auto& [written, sign] : {std::pair("&lt;", "<"), std::pair("&gt;", ">"),
                                      std::pair("\\$", "$"), std::pair("&amp;", "&")}) {
    for (auto at = words.find(written); at != words.npos; at = words.find(written, at + 1))
      words.replace(at, std::string_view(written).size(), sign);
  }
  return words;
}

std::string svg_axis_label(std::string_view svg, int axis) {
  for (const auto group : svg_groups(svg, 3, fmt::format("matplotlib.axis_{}\"", axis))) {
    if (const auto texts = svg_groups(group, 4, "text_"); !texts.empty())
      return svg_words(texts[0]);
  }
  return "";
}

bool is_of_lockstep_plot(std::string_view svg) {
  return svg_between(svg, "<dc:description>", "</dc:description>").find(plot_command_mark) !=
         svg.npos;
}

}  // namespace

PlotSize size_of_plot(std::string_view svg) {
  const std::string_view root = svg_between(svg, "<svg", ">");
  return {svg_number(svg_between(root, " width=\"", "\"")),
          svg_number(svg_between(root, " height=\"", "\""))};
}

PlotLabels labels_of_plot(std::string_view svg) {
  if (!is_of_lockstep_plot(svg)) return {};
  PlotLabels labels{svg_axis_label(svg, 1), svg_axis_label(svg, 2), "", svg_axis_label(svg, 4)};
  // A legend's title is its first child. The names follow their lines.
  const std::string_view legend = svg_between(svg, "<g id=\"legend_1\">\n", "\n   </g>");
  if (legend.starts_with("   <g id=\"text_")) labels.legend = svg_words(legend);
  return labels;
}

std::string cropped_plot(const std::string& svg) {
  const auto [width, height] = size_of_plot(svg);
  if (!is_of_lockstep_plot(svg) || height <= 0) return svg;
  // Only the title and the caption belong to the figure itself, and not to its axes or its legend.
  constexpr double title_descent = 3, caption_ascent = 6;
  double top = 0, bottom = height;
  for (const auto text : svg_groups(svg, 2, "text_")) {
    for (const auto line : all_svg_between(text, "fill: ", ">")) {
      const std::string_view place = svg_between(line, "translate(", ")");
      const double baseline = svg_number(place.substr(place.find(' ') + 1));
      if (baseline <= 0) continue;
      if (line.find("scale(0.06 ") != line.npos)
        bottom = std::min(bottom, baseline - caption_ascent);
      else
        top = std::max(top, baseline + title_descent);
    }
  }
  if (top >= bottom || (top == 0 && bottom == height)) return svg;
  std::string cropped = svg;
  const auto set = [&](std::string_view name, const std::string& value) {
    const std::string mark = fmt::format(" {}=\"", name);
    const auto at = cropped.find(mark, cropped.find("<svg"));
    if (at == cropped.npos) return;
    const auto from = at + mark.size();
    cropped.replace(from, cropped.find('"', from) - from, value);
  };
  set("height", fmt::format("{:.3f}pt", bottom - top));
  set("viewBox", fmt::format("0 {:.3f} {} {:.3f}", top, width, bottom - top));
  return cropped;
}

PlotCaption caption_of_plot(const Overview::Figure& figure) {
  // Without a description, the caption is the title alone.
  const std::string own = figure.svg.substr(0, figure.svg.find("<dc:description>"));
  const std::string whole = caption_of(figure);
  PlotCaption caption{caption_of({figure.name, own}), ""};
  if (whole.starts_with(caption.title + ". "))
    caption.details = whole.substr(caption.title.size() + 2);
  for (std::string* text : {&caption.title, &caption.details}) {
    if (text->ends_with('.')) text->pop_back();
  }
  // The plotter stores the kind of a plot in place of a missing title.
  constexpr std::array kinds{"lines", "bar", "bands", "ecdf", "histogram", "saturation"};
  const PlotLabels labels = labels_of_plot(figure.svg);
  if (std::ranges::find(kinds, caption.title) != kinds.end() && !labels.x.empty() &&
      !labels.y.empty())
    caption.title = fmt::format("The {} against {}", labels.y, labels.x);
  return caption;
}

}  // namespace lockstep::sim
