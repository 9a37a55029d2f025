#include "sim/report/comparison/latex.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <charconv>
#include <functional>
#include <sstream>
#include <string_view>

#include "core/base/check.hpp"
#include "sim/report/comparison/latex_figures.hpp"
#include "sim/report/comparison/latex_tables.hpp"
#include "sim/report/comparison/latex_text.hpp"
#include "sim/report/comparison/paper_texts.hpp"
#include "sim/report/comparison/put.hpp"
#include "sim/report/comparison/set_up_text.hpp"

namespace lockstep::sim {
namespace {

// So many questions and findings get their room before the figures do.
constexpr std::size_t before_figures = 3;

// Places within the section of the experiments, which begins with the set-up.
constexpr std::size_t first_figure_place = 1, statistics_place = SIZE_MAX - 1,
                      remarks_place = SIZE_MAX;

// LaTeX prints a broad float on a later page at the earliest. Those of a paper with parts therefore
// follow the architecture, and then share out among the pages on which the experiments stand.
constexpr std::size_t after_architecture = 1;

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

std::string builds_in_words(const Overview& overview) {
  PageText out;
  const auto& builds = overview.environment.rows;
  for (std::size_t r = 1; r < builds.size(); ++r) {
    put(out, "The runs used");
    for (std::size_t c = 0; c < builds[r].size(); ++c)
      put(out, "{} {} {}", c == 0 ? "" : ",", escaped_latex(builds[0][c]),
          escaped_latex(builds[r][c]));
    put(out, ".\n");
  }
  return fmt::to_string(out);
}

void add_totals(Paper& paper, const Overview& overview) {
  const std::uint64_t runs = total_of(overview.results, "runs");
  if (runs == 0) return;
  std::vector<std::string> kinds;
  std::string how;
  if (const auto simulated = runs - overview.real_runs; simulated > 0) {
    kinds.push_back(fmt::format("{} simulation{}", simulated, simulated == 1 ? "" : "s"));
    how = "A scenario file and a seed determine each simulation. ";
  }
  if (const auto real = overview.real_runs; real > 0) {
    kinds.push_back(fmt::format("{} experiment{} on real nodes", real, real == 1 ? "" : "s"));
    how += "Times of real nodes depend on their machines, and differ from run to run. ";
  }
  paper.add(Section::abstract,
            paragraph_piece(fmt::format("We ran {}; the verdict is: {}.", fmt::join(kinds, " and "),
                                        escaped_latex(overview.verdict))));
  paper.add(Section::experiments, {how, paragraph_piece(how).height});
  paper.add(Section::conclusions,
            paragraph_piece(fmt::format("Runs that passed their checks: {} of {}.",
                                        runs - total_of(overview.results, "not passed"), runs)));
}

void add_set_up(Paper& paper, const Overview& overview) {
  if (!overview.parts.empty()) paper.add(Section::experiments, {"\\subsection{Set-up}\n", 24});
  add_totals(paper, overview);
  if (const std::string builds = builds_in_words(overview); !builds.empty())
    paper.add(Section::experiments, {builds, paragraph_piece(builds).height});
  const std::vector<PaperPiece> tables = set_up_pieces(overview.set_ups);
  if (!tables.empty() && paper.has_room_for({"", tables[0].height + 24}))
    paper.add(Section::experiments,
              paragraph_piece("Table~\\ref{setup} states the scenarios. A setting that it does not "
                              "name has its default value."));
  for (const PaperPiece& table : tables)
    paper.add(Section::architecture, table, after_architecture);
}

// `name` and `figures` are LaTeX, and may be empty.
PaperPiece question_piece(Paper& paper, const Overview& overview,
                          const Overview::Question& question, const std::string& name,
                          const std::string& figures) {
  std::string text = fmt::format("\\textit{{{}}}", escaped_latex(question.title));
  if (!name.empty()) text += fmt::format(" ({}{}{})", name, figures.empty() ? "" : ", ", figures);
  text += ". " + escaped_latex(question.why);
  if (!question.source.empty()) {
    const auto& all = overview.questions;
    const auto first = std::find_if(all.begin(), all.end(),
                                    [&](const auto& one) { return one.source == question.source; });
    const std::string key = fmt::format("source{}", first - all.begin() + 1);
    paper.know_source(key, escaped_latex(question.source));
    text += fmt::format("~\\cite{{{}}}", key);
  }
  return paragraph_piece(text);
}

// The questions of the parts stand in their subsections.
void add_question(Paper& paper, const Overview& overview, const Overview::Question& question) {
  std::vector<std::string> names;
  bool is_known = false;
  for (std::size_t place = 0; place < overview.set_ups.size(); ++place) {
    const Overview::Question& own = overview.set_ups[place].question;
    if (own.title != question.title || own.protocol != question.protocol) continue;
    is_known = true;
    const auto has_it = [&](const auto& part) {
      return std::ranges::count(part.set_ups, place) > 0;
    };
    if (std::ranges::none_of(overview.parts, has_it)) names.push_back(name_of_set_up(place));
  }
  if (!is_known)
    paper.add_to_supplement(Section::scenarios, listing_piece(question.title, question.set_up));
  if (!is_known || !names.empty())
    paper.add(Section::introduction, question_piece(paper, overview, question,
                                                    fmt::format("{}", fmt::join(names, ", ")), ""));
}

void add_opening(Paper& paper, const Overview& overview) {
  std::string summary = escaped_latex(overview.abstract) + "\n";
  if (overview.abstract.empty()) {
    summary.clear();
    for (std::size_t i = 0; i < std::min(before_figures, overview.questions.size()); ++i)
      summary += escaped_latex(overview.questions[i].why) + "\n";
  }
  paper.add(Section::abstract, {summary, paragraph_piece(summary).height});
  if (!overview.introduction.empty())
    paper.add(Section::introduction, paragraph_piece(escaped_latex(overview.introduction)));
}

// Its heading, its text and its figures. Returns the figures, for their tables.
PartFigures add_part(Paper& paper, const Overview& overview, std::size_t number,
                     const std::vector<std::string>& files, std::size_t place) {
  const Overview::Part& part = overview.parts[number];
  PartFigures figures = figures_of_part(overview, number, files);
  PaperPiece whole{fmt::format("\\subsection{{{}}}\n", escaped_latex(part.title)), 24};
  const auto append = [&](const PaperPiece& piece) {
    whole.latex += piece.latex;
    whole.height += piece.height;
  };
  if (!part.text.empty()) append(paragraph_piece(escaped_latex(part.text)));
  for (const std::size_t set_up : part.set_ups) {
    std::vector<std::string> shown;
    for (const auto& [figure, reference] : figures.references) {
      if (std::ranges::count(overview.figures[figure].set_ups, set_up) > 0)
        shown.push_back(reference);
    }
    append(question_piece(paper, overview, overview.set_ups[set_up].question,
                          name_of_set_up(set_up),
                          shown.empty() ? "" : fmt::format("Fig.~{}", fmt::join(shown, ", "))));
  }
  whole.latex += "% The figures show that ...\n";
  PaperPiece together = whole;
  together.latex += figures.floats.latex;
  together.height += figures.floats.height;
  figures.is_in_paper = paper.has_room_for(together);
  if (figures.is_in_paper) paper.add(Section::architecture, figures.floats, after_architecture);
  paper.add(Section::experiments, figures.is_in_paper ? whole : together, place);
  return figures;
}

// All figures get their room before any table does.
void add_figures(Paper& paper, const Overview& overview, const std::vector<std::string>& files,
                 const std::function<void()>& add_before_tables) {
  const auto place_of_figure = [](std::size_t figure) { return first_figure_place + figure; };
  const auto place_of_part = [&](std::size_t part) { return place_of_figure(files.size() + part); };
  std::vector<PartFigures> parts;
  for (std::size_t i = 0; i < overview.parts.size(); ++i)
    parts.push_back(add_part(paper, overview, i, files, place_of_part(i)));
  std::vector<bool> stands_in_paper(files.size(), false);
  for (std::size_t i = 0; i < files.size(); ++i) {
    if (std::ranges::any_of(parts, [&](const auto& part) { return part.references.contains(i); }))
      continue;
    const PaperPiece figure = figure_piece(overview, i, files[i]);
    stands_in_paper[i] = paper.has_room_for(figure);
    paper.add(Section::experiments, figure, place_of_figure(i));
  }
  add_before_tables();
  // A reference cannot lead from one document into the other.
  for (std::size_t i = 0; i < parts.size(); ++i) {
    if (parts[i].is_in_paper && paper.has_room_for(parts[i].values))
      paper.add(Section::experiments, parts[i].values, place_of_part(i));
  }
  for (std::size_t i = 0; i < files.size(); ++i) {
    const PaperPiece table = numbers_piece(overview, i, true);
    if (stands_in_paper[i] && paper.has_room_for(table))
      paper.add(Section::experiments, table, place_of_figure(i));
    else
      paper.add_to_supplement(Section::experiments, numbers_piece(overview, i, false),
                              place_of_figure(i));
  }
}

PaperPiece claim_piece(const Overview::Claim& claim) {
  const auto& [text, points, held] = claim;
  return paragraph_piece(fmt::format("The claim ``{}'' {}.", escaped_latex(text),
                                     points > 1
                                         ? fmt::format("holds at {} of {} points", held, points)
                                     : held == 1 ? "holds"
                                                 : "does not hold"));
}

// A paper of several parts has too many assertions to list those that hold.
void add_claims(Paper& paper, const Overview& overview, std::size_t from, std::size_t until) {
  const auto holds = [](const Overview::Claim& claim) { return claim.held == claim.points; };
  const bool is_brief = !overview.parts.empty();
  if (is_brief && from == 0 && !overview.claims.empty())
    paper.add(Section::conclusions,
              paragraph_piece(fmt::format("Assertions about the sweeps that hold: {} of {}.",
                                          std::ranges::count_if(overview.claims, holds),
                                          overview.claims.size())));
  for (std::size_t i = from; i < std::min(until, overview.claims.size()); ++i) {
    const Overview::Claim& claim = overview.claims[i];
    if (is_brief && holds(claim))
      paper.add_to_supplement(Section::conclusions, claim_piece(claim));
    else
      paper.add(Section::conclusions, claim_piece(claim));
  }
}

PaperPiece remark_piece(const std::string& line) {
  return {fmt::format("{{\\footnotesize Lockstep reported: ``{}''.\\par}}\n", escaped_latex(line)),
          9 * (line.size() / 68 + 1)};
}

PaperPiece broken_piece(const Overview::Broken& broken) {
  std::string latex = "{\\raggedright " + latex_code(broken.result) + ":";
  for (const auto& text : broken.texts) latex += " " + escaped_latex(text) + ".";
  return paragraph_piece(latex + "\\par}");
}

PaperPiece commands_piece(const Overview& overview) {
  PageText out;
  if (overview.commands.rows.size() < 2) return {};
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
  for (std::string protocol : protocols) {
    std::ranges::replace(protocol, '_', ' ');
    keywords += ", " + escaped_latex(protocol);
  }
  Paper paper(escaped_latex(overview.title), keywords);
  const auto add_words = [&](std::size_t from, std::size_t until) {
    const auto each = [&](const auto& list, const auto& add) {
      for (std::size_t i = from; i < std::min(until, list.size()); ++i) add(list[i]);
    };
    each(overview.broken, [&](const auto& one) { paper.add(Section::broken, broken_piece(one)); });
    each(overview.remarks, [&](const auto& one) {
      paper.add(Section::experiments, remark_piece(one), remarks_place);
    });
    add_claims(paper, overview, from, until);
    each(overview.questions, [&](const auto& one) { add_question(paper, overview, one); });
  };
  std::size_t in_parts = 0;
  for (const auto& part : overview.parts) in_parts += part.figures.size();
  if (in_parts > 0 && in_parts >= figures.size()) paper.use_sixth_page();
  add_opening(paper, overview);
  std::set<std::string> told;
  add_set_up(paper, overview);
  add_paper_text(paper, "report", told);
  for (const std::string& protocol : protocols) add_paper_text(paper, protocol, told);
  if (!overview.parts.empty() && !overview.remarks.empty())
    paper.add(Section::experiments, {"\\subsection{Warnings and notes}\n", 24}, remarks_place);
  add_words(0, before_figures);
  add_figures(paper, overview, figures, [&] {
    for (const auto& table : overview.tables)
      paper.add(Section::experiments, table_piece(table, escaped_latex(table.caption)),
                statistics_place);
    add_words(before_figures, SIZE_MAX);
  });
  for (std::size_t place = 0; place < overview.set_ups.size(); ++place) {
    const Overview::Question& question = overview.set_ups[place].question;
    paper.add_to_supplement(
        Section::scenarios,
        listing_piece(name_of_set_up(place) + ": " + question.title, question.set_up));
  }
  paper.add_to_supplement(Section::commands, commands_piece(overview));
  return paper;
}

}  // namespace lockstep::sim
