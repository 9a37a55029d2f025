#include "sim/report/comparison/latex.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <charconv>
#include <sstream>
#include <string_view>

#include "core/base/check.hpp"
#include "sim/report/comparison/figure_table.hpp"
#include "sim/report/comparison/latex_text.hpp"
#include "sim/report/comparison/paper_texts.hpp"
#include "sim/report/comparison/put.hpp"

namespace lockstep::sim {
namespace {

constexpr std::size_t most_rows = 40;            // of a page
constexpr std::size_t most_narrow_letters = 95;  // across a table in one column
constexpr std::size_t highest_figure = 260;      // points
// So many protocols, questions and findings get their room before the figures do.
constexpr std::size_t before_figures = 3;

std::vector<std::string> protocols_in(const Overview& overview) {
  std::vector<std::string> names;
  for (const auto& question : overview.questions) {
    std::istringstream list(question.protocol);
    for (std::string name; std::getline(list >> std::ws, name, ',');) {
      if (std::find(names.begin(), names.end(), name) == names.end()) names.push_back(name);
    }
  }
  return names;
}

std::uint64_t total_of(const Overview::Table& table, std::string_view name) {
  const auto& rows = table.rows;
  std::uint64_t total = 0;
  if (rows.empty()) return total;
  const auto column = std::find(rows[0].begin(), rows[0].end(), name) - rows[0].begin();
  for (std::size_t r = 1; r < rows.size(); ++r) {
    const auto place = static_cast<std::size_t>(column);
    std::uint64_t own = 0;
    if (place < rows[r].size())
      std::from_chars(rows[r][place].data(), rows[r][place].data() + rows[r][place].size(), own);
    total += own;
  }
  return total;
}

void add_totals(Paper& paper, const Overview& overview) {
  const std::uint64_t runs = total_of(overview.results, "runs");
  if (runs == 0) return;
  std::vector<std::string> kinds;
  std::string how;
  if (const auto simulated = runs - overview.real_runs; simulated > 0) {
    kinds.push_back(fmt::format("{} simulation{}", simulated, simulated == 1 ? "" : "s"));
    how = "A simulation is decided by its scenario file and its seed. ";
  }
  if (const auto real = overview.real_runs; real > 0) {
    kinds.push_back(fmt::format("{} experiment{} on real nodes", real, real == 1 ? "" : "s"));
    how += "Times of real nodes depend on their machines, and differ from run to run. ";
  }
  paper.add(Section::abstract,
            paragraph_piece(fmt::format("We ran {}; the verdict is: {}.", fmt::join(kinds, " and "),
                                        escaped_latex(overview.verdict))));
  paper.add(Section::experiments, paragraph_piece(how + "The supplement says how to repeat each."));
  paper.add(Section::conclusions,
            paragraph_piece(fmt::format("Runs that passed their checks: {} of {}.",
                                        runs - total_of(overview.results, "not passed"), runs)));
}

void add_question(Paper& paper, const Overview& overview, const Overview::Question& question) {
  std::string text =
      fmt::format("\\textbf{{{}}}. {}", escaped_latex(question.title), escaped_latex(question.why));
  if (!question.source.empty()) {
    const auto& all = overview.questions;
    const auto first = std::find_if(all.begin(), all.end(),
                                    [&](const auto& one) { return one.source == question.source; });
    const std::string key = fmt::format("source{}", first - all.begin() + 1);
    paper.know_source(key, escaped_latex(question.source));
    text += fmt::format("~\\cite{{{}}}", key);
  }
  paper.add(Section::introduction, paragraph_piece(text));
  paper.add_to_supplement(Section::scenarios, listing_piece(question.title, question.set_up));
}

void put_rows(PageText& out, const Overview::Table& table, std::size_t from, std::size_t until) {
  const auto& rows = table.rows;
  put(out, "\\fit{{\\footnotesize\\begin{{tabular}}{{");
  for (const std::string& cell : rows[1])
    put(out, "{}", cell.empty() || looks_like_number(cell) ? 'r' : 'l');
  put(out, "}}\n\\hline\n");
  const auto put_row = [&](const std::vector<std::string>& row) {
    for (std::size_t c = 0; c < rows[1].size(); ++c)
      put(out, "{}{}", c == 0 ? "" : " & ",
          c < row.size() ? escaped_latex(rounded_cell(row[c])) : "");
    put(out, " \\\\\n");
  };
  put_row(rows[0]);
  put(out, "\\hline\n");
  for (std::size_t r = from; r < until; ++r) put_row(rows[r]);
  put(out, "\\hline\n\\end{{tabular}}}}\n");
}

bool is_broad(const Overview::Table& table) {
  std::size_t letters = 0;
  for (std::size_t c = 0; c < std::min(table.rows[0].size(), table.rows[1].size()); ++c)
    letters += 3 + std::max(table.rows[0][c].size(), rounded_cell(table.rows[1][c]).size());
  return letters > most_narrow_letters;
}

// What a float takes of columns. Beside one of more than half a page no second one may fit.
std::size_t float_height(std::size_t content, std::size_t caption_letters, bool broad) {
  const std::size_t columns = broad ? 2 : 1;
  const std::size_t height = content + 45 + 10 * caption_letters / (55 * columns);
  return columns * (height > 336 ? std::max<std::size_t>(height, 672) : height);
}

// `caption` is LaTeX.
PaperPiece table_piece(const Overview::Table& table, std::string_view caption) {
  if (table.rows.size() < 2) return {};
  const std::string_view name = is_broad(table) ? "table*" : "table";
  PageText out;
  std::size_t height = 0;
  for (std::size_t from = 1; from < table.rows.size(); from += most_rows) {
    const std::size_t until = std::min(from + most_rows, table.rows.size());
    put(out, "\\begin{{{}}}[!htbp]\n\\centering\n\\caption{{{}{}{}}}\n", name, caption,
        from > 1 ? " (continued)" : "",
        table.note.empty() ? "" : fmt::format("; {}", escaped_latex(table.note)));
    put_rows(out, table, from, until);
    put(out, "\\end{{{}}}\n", name);
    height +=
        float_height(10 * (until - from + 1), caption.size() + table.note.size(), is_broad(table));
  }
  if (is_broad(table)) return {"", height, fmt::to_string(out)};
  return {fmt::to_string(out), height};
}

// Its width or height; 0 where it does not say.
std::size_t extent_of(std::string_view svg, std::string_view name) {
  svg = svg.substr(0, svg.find('>', svg.find("<svg")));
  const std::string mark = fmt::format(" {}=\"", name);
  std::size_t extent = 0;
  if (const auto at = svg.find(mark); at != svg.npos)
    std::from_chars(svg.data() + at + mark.size(), svg.data() + svg.size(), extent);
  return extent;
}

// With its table, so that both stand in one document.
PaperPiece figure_piece(const Overview& overview, std::size_t place, const std::string& file) {
  const Overview::Figure& figure = overview.figures[place];
  const std::size_t width = extent_of(figure.svg, "width"),
                    height = extent_of(figure.svg, "height");
  const bool broad = width > 380;  // its letters would be too small in a column of 252 pt
  const std::size_t shown = width == 0 || height == 0
                                ? highest_figure
                                : std::min(highest_figure, height * (broad ? 516 : 252) / width);
  const std::string caption = escaped_latex(caption_of(figure));
  const PaperPiece table =
      table_piece(table_of_figure(figure.numbers, overview.tables.empty()),
                  fmt::format("The numbers of Fig.~\\ref{{figure{}}}", place + 1));
  PaperPiece piece;
  if (!figure.method.empty())
    piece = paragraph_piece(fmt::format("\\textbf{{{}}} (Fig.~\\ref{{figure{}}}). {}", caption,
                                        place + 1, escaped_latex(figure.method)));
  piece.latex += fmt::format("% Figure~\\ref{{figure{}}} shows that ...\n", place + 1);
  if (figure.numbers.rows.empty())
    piece.latex += "% It has no table: the CSV that lockstep plot writes was not beside it.\n";
  (broad ? piece.broad : piece.latex) += fmt::format(
      "\\begin{{{0}}}[!htbp]\n\\centering\n"
      "\\includegraphics[width=\\linewidth,height={4}pt,keepaspectratio]{{{1}}}\n"
      "\\caption{{{2}}}\n\\label{{figure{3}}}\n\\end{{{0}}}\n",
      broad ? "figure*" : "figure", file, caption, place + 1, highest_figure);
  return {piece.latex + table.latex + "\n",
          piece.height + float_height(shown, caption.size(), broad) + table.height,
          piece.broad + table.broad};
}

PaperPiece claim_piece(const Overview::Claim& claim) {
  const auto& [text, points, held] = claim;
  return paragraph_piece(fmt::format("The claim ``{}'' {}.", escaped_latex(text),
                                     points > 1
                                         ? fmt::format("holds at {} of {} points", held, points)
                                     : held == 1 ? "holds"
                                                 : "does not hold"));
}

PaperPiece remark_piece(const std::string& line) {
  return paragraph_piece(fmt::format("Lockstep reported: ``{}''.", escaped_latex(line)));
}

PaperPiece broken_piece(const Overview::Broken& broken) {
  std::string latex = "{\\raggedright " + latex_code(broken.result) + ":";
  for (const auto& text : broken.texts) latex += " " + escaped_latex(text) + ".";
  return paragraph_piece(latex + "\\par}");
}

PaperPiece commands_piece(const Overview& overview) {
  PageText out;
  const auto& builds = overview.environment.rows;
  for (std::size_t r = 1; r < builds.size(); ++r) {
    put(out, "Run with");
    for (std::size_t c = 0; c < builds[r].size(); ++c)
      put(out, "{} {} {}", c == 0 ? "" : ",", escaped_latex(builds[0][c]),
          escaped_latex(builds[r][c]));
    put(out, ".\n");
  }
  if (overview.commands.rows.size() < 2) return {fmt::to_string(out)};
  put(out, "\\begin{{itemize}}\\footnotesize\\raggedright\n");
  for (std::size_t r = 1; r < overview.commands.rows.size(); ++r) {
    put(out, "\\item");
    for (const auto& cell : overview.commands.rows[r]) put(out, " {}", latex_code(cell));
    put(out, "\n");
  }
  put(out, "\\end{{itemize}}\n");
  return {fmt::to_string(out)};
}

}  // namespace

Paper paper_of(const Overview& overview, const std::vector<std::string>& figures) {
  check(figures.size() == overview.figures.size(), "a file a figure");
  const std::vector<std::string> protocols = protocols_in(overview);
  std::string keywords = "distributed algorithms";
  for (const auto& protocol : protocols) keywords += ", " + escaped_latex(protocol);
  Paper paper(escaped_latex(overview.title), keywords);
  std::set<std::string> told;
  const auto add_words = [&](std::size_t from, std::size_t until) {
    const auto each = [&](const auto& list, const auto& add) {
      for (std::size_t i = from; i < std::min(until, list.size()); ++i) add(list[i]);
    };
    each(overview.broken, [&](const auto& one) { paper.add(Section::broken, broken_piece(one)); });
    each(overview.remarks,
         [&](const auto& one) { paper.add(Section::experiments, remark_piece(one)); });
    each(overview.claims,
         [&](const auto& one) { paper.add(Section::conclusions, claim_piece(one)); });
    each(overview.questions, [&](const auto& one) { add_question(paper, overview, one); });
    each(protocols, [&](const auto& one) { add_paper_text(paper, one, told); });
  };
  for (std::size_t i = 0; i < std::min(before_figures, overview.questions.size()); ++i) {
    const std::string why = escaped_latex(overview.questions[i].why);
    paper.add(Section::abstract, {why + "\n", paragraph_piece(why).height});
  }
  add_totals(paper, overview);
  add_paper_text(paper, "report", told);
  add_words(0, before_figures);
  for (std::size_t i = 0; i < figures.size(); ++i)
    paper.add(Section::experiments, figure_piece(overview, i, figures[i]));
  for (const auto& table : overview.tables)
    paper.add(Section::experiments, table_piece(table, escaped_latex(table.caption)));
  add_words(before_figures, SIZE_MAX);
  paper.add_to_supplement(Section::commands, commands_piece(overview));
  return paper;
}

}  // namespace lockstep::sim
