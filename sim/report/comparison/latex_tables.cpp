#include "sim/report/comparison/latex_tables.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <sstream>

#include "sim/report/comparison/figure_table.hpp"
#include "sim/report/comparison/figure_values.hpp"
#include "sim/report/comparison/latex_text.hpp"
#include "sim/report/comparison/put.hpp"
#include "sim/report/comparison/set_up_text.hpp"

namespace lockstep::sim {
namespace {

constexpr std::size_t most_rows = 40;            // of a page
constexpr std::size_t most_narrow_letters = 95;  // across a table in one column
constexpr std::size_t heading_letters = 12;      // in a line of a heading
constexpr std::size_t most_set_up_lines = 60;    // of a page

std::vector<std::string> lines_of_heading(const std::string& heading) {
  std::vector<std::string> lines{""};
  std::istringstream words(heading);
  for (std::string word; words >> word;) {
    if (!lines.back().empty() && lines.back().size() + word.size() >= heading_letters)
      lines.emplace_back();
    lines.back() += (lines.back().empty() ? "" : " ") + word;
  }
  return lines;
}

std::size_t heading_height(const Overview::Table& table) {
  std::size_t lines = 1;
  for (const auto& heading : table.rows[0])
    lines = std::max(lines, lines_of_heading(heading).size());
  return 10 * lines;
}

void put_rows(PageText& out, const Overview::Table& table, std::size_t from, std::size_t until) {
  const auto& rows = table.rows;
  std::string sides;
  for (const std::string& cell : rows[1])
    sides += cell.empty() || looks_like_number(cell) ? 'r' : 'l';
  put(out,
      "\\fit{{\\footnotesize\\setlength{{\\tabcolsep}}{{4pt}}\\begin{{tabular}}{{{}}}\n\\hline\n",
      sides);
  for (std::size_t c = 0; c < sides.size(); ++c) {
    std::vector<std::string> lines = lines_of_heading(c < rows[0].size() ? rows[0][c] : "");
    std::ranges::transform(lines, lines.begin(), escaped_latex);
    put(out, "{}\\heading{{{}}}{{{}}}", c == 0 ? "" : " & ", sides[c], fmt::join(lines, "\\\\"));
  }
  put(out, " \\\\\n\\hline\n");
  for (std::size_t r = from; r < until; ++r) {
    for (std::size_t c = 0; c < sides.size(); ++c)
      put(out, "{}{}", c == 0 ? "" : " & ",
          c < rows[r].size() ? escaped_latex(rounded_cell(rows[r][c])) : "");
    put(out, " \\\\\n");
  }
  put(out, "\\hline\n\\end{{tabular}}}}\n");
}

bool is_broad(const Overview::Table& table) {
  std::size_t letters = 0;
  for (std::size_t c = 0; c < std::min(table.rows[0].size(), table.rows[1].size()); ++c) {
    std::size_t widest = rounded_cell(table.rows[1][c]).size();
    for (const auto& line : lines_of_heading(table.rows[0][c]))
      widest = std::max(widest, line.size());
    letters += 3 + widest;
  }
  return letters > most_narrow_letters;
}

// The meanings of the marks that occur.
std::string key_of_marks(const std::vector<PlotValues>& plots) {
  std::string values, key;
  for (const auto& [name, table] : plots) {
    for (std::size_t r = 1; r < table.rows.size(); ++r)
      values += fmt::format("{}", fmt::join(table.rows[r].begin() + 1, table.rows[r].end(), ""));
  }
  for (const auto& [sign, meaning] : {bounded_mark, partial_mark, not_passed_mark}) {
    if (values.find(sign) != values.npos)
      key += fmt::format("{}{}: {}", key.empty() ? "" : "; ", sign, meaning);
  }
  return key;
}

}  // namespace

std::size_t float_height(std::size_t content, std::size_t caption_letters, bool broad) {
  const std::size_t columns = broad ? 2 : 1;
  const std::size_t height = content + 45 + 10 * caption_letters / (55 * columns);
  // Beside a float of more than half a page, no second one may fit.
  return columns * (height > 336 ? std::max<std::size_t>(height, 672) : height);
}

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
    height += float_height(heading_height(table) + 10 * (until - from),
                           caption.size() + table.note.size(), is_broad(table));
  }
  if (is_broad(table)) return {"", height, fmt::to_string(out)};
  return {fmt::to_string(out), height};
}

PaperPiece values_piece(const std::vector<PlotValues>& plots, std::string_view caption) {
  if (plots.empty()) return {};
  PageText out;
  put(out, "\\begin{{table}}[!htb]\n\\caption{{{}}}\n\\scriptsize\\raggedright\n", caption);
  std::size_t lines = 0;
  for (const auto& [name, table] : plots) {
    put(out, "\\plotvalues{{{}: {}}}{{{}}}{{\n", name, escaped_latex(table.caption),
        table.rows[0].size() - 1);
    for (std::size_t r = 0; r < table.rows.size(); ++r) {
      std::vector<std::string> cells = table.rows[r];
      std::ranges::transform(cells, cells.begin(), escaped_latex);
      put(out, "{} \\\\{}\n", fmt::join(cells, " & "), r == 0 ? "\\hline" : "");
    }
    put(out, "}}\n");
    lines += table.rows.size() + 2;
  }
  if (const std::string key = key_of_marks(plots); !key.empty()) {
    put(out, "{}.\n", escaped_latex(key));
    lines += 2;
  }
  put(out, "\\end{{table}}\n");
  return {fmt::to_string(out), float_height(9 * lines, caption.size(), false)};
}

std::vector<PaperPiece> set_up_pieces(const std::vector<Overview::SetUp>& set_ups) {
  constexpr std::size_t line_letters = 140;
  std::vector<PaperPiece> pieces;
  for (std::size_t place = 0; place < set_ups.size();) {
    const bool is_first = place == 0;
    PageText out;
    put(out,
        "\\begin{{table*}}[!t]\n\\centering\n\\caption{{Set-up{}\n"
        "\\scriptsize\\setlength{{\\tabcolsep}}{{3pt}}\n"
        "\\begin{{tabular}}{{@{{}}lP{{440pt}}rr@{{}}}}\n\\hline\n"
        " & Settings & Runs & Passed \\\\\n\\hline\n",
        is_first ? "}\\label{setup}" : " (continued)}");
    std::size_t lines = 1;
    for (; place < set_ups.size(); ++place) {
      const auto [fixed, varied] = text_of_set_up(set_ups, place);
      const std::size_t own = 1 + (fixed.size() + varied.size() + 10) / line_letters;
      if (lines > 1 && lines + own > most_set_up_lines) break;
      lines += own;
      const Overview::SetUp& set_up = set_ups[place];
      put(out, "{} & {}{}{} & {} & {} \\\\[2pt]\n", name_of_set_up(place), escaped_latex(fixed),
          varied.empty() ? "" : " \\textbf{Varied:} ", escaped_latex(varied), set_up.runs,
          set_up.runs - set_up.not_passed);
    }
    put(out, "\\hline\n\\end{{tabular}}\n\\end{{table*}}\n");
    pieces.push_back({fmt::to_string(out), 2 * (45 + 9 * lines)});
  }
  return pieces;
}

}  // namespace lockstep::sim
