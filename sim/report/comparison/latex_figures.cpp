#include "sim/report/comparison/latex_figures.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <utility>

#include "sim/report/comparison/figure_table.hpp"
#include "sim/report/comparison/figure_values.hpp"
#include "sim/report/comparison/latex_tables.hpp"
#include "sim/report/comparison/latex_text.hpp"
#include "sim/report/comparison/plot_svg.hpp"
#include "sim/report/comparison/put.hpp"

namespace lockstep::sim {
namespace {

// In points.
constexpr double column_width = 252, text_width = 516, highest_figure = 260, highest_panels = 420;
constexpr double broad_from = 380;  // the letters of such a plot would be too small in a column
constexpr double panel_letter_height = 12, highest_shared = 300;
constexpr std::size_t most_panels = 26;

// At most as wide as `room`, and not too high. An image without a size takes all of a column.
PlotSize printed_size(const std::string& svg, double room) {
  const auto [width, height] = size_of_plot(cropped_plot(svg));
  if (!(width >= 1 && height >= 1)) return {column_width, highest_figure};
  const double scale = std::min(room / width, highest_figure / height);
  return {width * scale, height * scale};
}

std::string sentence_of(const std::string& text) {
  return text.empty() || text.ends_with('?') || text.ends_with('!') ? text : text + ".";
}

std::vector<std::string> sentences_in(const std::string& text) {
  std::vector<std::string> all;
  for (std::size_t from = 0; from < text.size();) {
    const std::size_t until = std::min(text.find(". ", from), text.size());
    all.push_back(text.substr(from, until - from));
    from = until + 2;
  }
  return all;
}

struct Panel {
  std::size_t figure;
  PlotSize size;
};
using PanelRow = std::vector<Panel>;

double height_of_row(const PanelRow& row) {
  double height = 0;
  for (const Panel& panel : row) height = std::max(height, panel.size.height);
  return height + panel_letter_height;
}

// Plots keep the size at which they were drawn, so that all have the same size of letters.
std::vector<PanelRow> rows_of_panels(const Overview& overview, const Overview::Part& part) {
  std::vector<PanelRow> rows;
  double left = 0;
  for (const std::size_t figure : part.figures) {
    const std::string& svg = overview.figures[figure].svg;
    const PlotSize size = printed_size(svg, std::min(size_of_plot(svg).width, text_width));
    if (size.width > left) {
      rows.emplace_back();
      left = text_width;
    }
    rows.back().push_back({figure, size});
    left -= size.width;
  }
  return rows;
}

// A sentence that holds for several panels stands once, at the end.
std::string caption_of_panels(const Overview& overview, const std::string& title,
                              const std::vector<std::size_t>& figures) {
  std::vector<PlotCaption> captions;
  std::map<std::string, std::vector<char>> panels_with;
  for (const std::size_t figure : figures) {
    const auto letter = static_cast<char>('a' + captions.size());
    captions.push_back(caption_of_plot(overview.figures[figure]));
    for (const auto& sentence : sentences_in(captions.back().details))
      panels_with[sentence].push_back(letter);
  }
  std::string text = sentence_of(title);
  std::map<std::vector<char>, std::string> shared;
  for (std::size_t i = 0; i < captions.size(); ++i) {
    const auto letter = static_cast<char>('a' + i);
    text += captions.size() > 1 ? fmt::format(" ({})\u00a0", letter) : " ";
    text += sentence_of(captions[i].title);
    for (const auto& sentence : sentences_in(captions[i].details)) {
      const std::vector<char>& panels = panels_with[sentence];
      if (panels[0] == letter)
        (panels.size() == 1 ? text : shared[panels]) += " " + sentence_of(sentence);
    }
  }
  for (const auto& [panels, sentences] : shared)
    text += panels.size() == captions.size()
                ? " (All panels)" + sentences
                : fmt::format(" ({}){}", fmt::join(panels, ", "), sentences);
  return text;
}

void add_panels(PartFigures& made, const Overview& overview, const Overview::Part& part,
                const std::vector<PanelRow>& rows, const std::vector<std::string>& files) {
  std::vector<std::size_t> figures;
  for (const PanelRow& row : rows) {
    for (const Panel& panel : row) figures.push_back(panel.figure);
  }
  const bool broad = figures.size() > 1 || rows[0][0].size.width > column_width;
  const std::string label = fmt::format("figure{}", figures[0] + 1);
  PageText out;
  double height = 0;
  for (const PanelRow& row : rows) height += height_of_row(row);
  // Only a float that may exceed the usual share of a page needs to override it.
  put(out, "\\begin{{figure{}}}[{}t]\n\\centering\\footnotesize\n", broad ? "*" : "",
      broad && height < highest_shared ? "" : "!");
  char next = 'a';
  for (const PanelRow& row : rows) {
    for (const auto& [figure, size] : row) {
      const std::string letter = figures.size() > 1 ? std::string(1, next++) : "";
      put(out,
          "\\hfil\\shortstack{{\\includegraphics[width={:.1f}pt,height={:.1f}pt,keepaspectratio]"
          "{{{}}}{}}}%\n",
          size.width, size.height, files[figure], letter.empty() ? "" : "\\\\(" + letter + ")");
      made.references[figure] = fmt::format("\\ref{{{}}}{}", label, letter);
    }
    put(out, "\\hfil\\null\\par\\smallskip\n");
  }
  const std::string caption = caption_of_panels(overview, part.title, figures);
  put(out, "\\caption{{{}}}\n\\label{{{}}}\n\\end{{figure{}}}\n", escaped_latex(caption), label,
      broad ? "*" : "");
  made.floats.latex += fmt::to_string(out);
  made.floats.height +=
      (broad ? 2 : 1) * (static_cast<std::size_t>(height) + 35) + caption.size() / 7;
}

}  // namespace

PaperPiece figure_piece(const Overview& overview, std::size_t place, const std::string& file) {
  const Overview::Figure& figure = overview.figures[place];
  const bool broad = size_of_plot(figure.svg).width > broad_from;
  const PlotSize size = printed_size(figure.svg, broad ? text_width : column_width);
  const auto [title, details] = caption_of_plot(figure);
  const std::string caption =
      escaped_latex(details.empty() ? title : sentence_of(title) + " " + sentence_of(details));
  PaperPiece piece;
  if (!figure.method.empty())
    piece = paragraph_piece(
        fmt::format("Fig.~\\ref{{figure{}}}: {}", place + 1, escaped_latex(figure.method)));
  piece.latex += fmt::format("% Figure~\\ref{{figure{}}} shows that ...\n", place + 1);
  if (figure.numbers.rows.empty())
    piece.latex += "% It has no table: the CSV that lockstep plot writes was not beside it.\n";
  (broad ? piece.broad : piece.latex) += fmt::format(
      "\\begin{{{0}}}[!htbp]\n\\centering\n"
      "\\includegraphics[width=\\linewidth,height={4}pt,keepaspectratio]{{{1}}}\n"
      "\\caption{{{2}}}\n\\label{{figure{3}}}\n\\end{{{0}}}\n",
      broad ? "figure*" : "figure", file, caption, place + 1, highest_figure);
  piece.height += float_height(static_cast<std::size_t>(size.height), caption.size(), broad);
  return piece;
}

PaperPiece numbers_piece(const Overview& overview, std::size_t place, bool by_number) {
  const Overview::Figure& figure = overview.figures[place];
  return table_piece(with_plot_headings(table_of_figure(figure.numbers, overview.tables.empty()),
                                        labels_of_plot(figure.svg)),
                     by_number ? fmt::format("The numbers of Fig.~\\ref{{figure{}}}", place + 1)
                               : fmt::format("The numbers of ``{}''",
                                             escaped_latex(caption_of_plot(figure).title)));
}

PartFigures figures_of_part(const Overview& overview, std::size_t number,
                            const std::vector<std::string>& files) {
  const Overview::Part& part = overview.parts[number];
  PartFigures made;
  std::vector<PanelRow> pending;
  double height = 0;
  std::size_t panels = 0;
  for (const PanelRow& row : rows_of_panels(overview, part)) {
    if (!pending.empty() &&
        (height + height_of_row(row) > highest_panels || panels + row.size() > most_panels)) {
      add_panels(made, overview, part, std::exchange(pending, {}), files);
      height = 0;
      panels = 0;
    }
    pending.push_back(row);
    height += height_of_row(row);
    panels += row.size();
  }
  if (!pending.empty()) add_panels(made, overview, part, pending, files);
  std::vector<PlotValues> plots;
  for (const auto& [place, reference] : made.references) {
    const Overview::Figure& figure = overview.figures[place];
    if (auto table = values_of_plot(figure.numbers, labels_of_plot(figure.svg));
        !table.rows.empty())
      plots.push_back({"Fig.~" + reference, std::move(table)});
  }
  made.values = values_piece(plots, escaped_latex(part.title) + ": the plotted values");
  return made;
}

}  // namespace lockstep::sim
