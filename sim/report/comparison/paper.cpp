#include "sim/report/comparison/paper.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <sstream>

#include "sim/report/comparison/latex_text.hpp"

namespace lockstep::sim {
namespace {

// Five pages of two columns: the sixth is for the gaps around floats, and for the authors.
constexpr std::size_t page_room = 2 * 672, paper_room = 5 * page_room;
constexpr std::size_t title_and_headings = 500;

// A table that is too wide is made smaller as a whole. Floats may wait for hundreds of others, and
// get a page of their own only where they fill it.
constexpr std::string_view preamble = R"(\newif\ifieee
\IfFileExists{IEEEtran.cls}{\ieeetrue}{}
\ifieee
\documentclass[conference]{IEEEtran}
\else
\documentclass[10pt,twocolumn]{article}
\usepackage[textwidth=516pt,textheight=672pt]{geometry}
\newcommand{\IEEEauthorblockN}[1]{#1\\}
\newcommand{\IEEEauthorblockA}[1]{#1}
\newenvironment{IEEEkeywords}{\par\noindent\textbf{Keywords: }}{\par}
\IfFileExists{lmodern.sty}{\usepackage{lmodern}}{}
\fi
\usepackage[T1]{fontenc}
\usepackage[utf8]{inputenc}
\usepackage{textcomp}
\usepackage{graphicx}
\usepackage{flafter}
\usepackage{array}
\newcolumntype{P}[1]{>{\raggedright\arraybackslash}p{#1}}
\renewcommand{\arraystretch}{1.1}
\renewcommand{\floatpagefraction}{0.85}
\renewcommand{\dblfloatpagefraction}{0.85}
\renewcommand{\dbltopfraction}{0.8}
\extrafloats{500}
\newsavebox{\fitted}
\newcommand{\fit}[1]{\sbox{\fitted}{#1}%
  \ifdim\wd\fitted>\linewidth\resizebox{\linewidth}{!}{\usebox{\fitted}}\else\usebox{\fitted}\fi}
\newcommand{\heading}[2]{\begin{tabular}[b]{@{}#1@{}}#2\end{tabular}}
\newcommand{\plotvalues}[3]{\textit{#1}\par\setlength{\tabcolsep}{2pt}%
  \sbox{\fitted}{\begin{tabular}{@{}l*{#2}{r}@{}}\hline#3\hline\end{tabular}}%
  \ifdim\wd\fitted>\linewidth\resizebox{\linewidth}{!}{\usebox{\fitted}}\else
  \begin{tabular*}{\linewidth}{@{\extracolsep{\fill}}l*{#2}{r}@{}}\hline#3\hline\end{tabular*}\fi
  \par\medskip}
\newcommand{\codeline}[2]{\hangindent=\dimexpr#1em+2em\relax\noindent\hspace*{#1em}\texttt{#2}\par}
)";

struct SectionHeading {
  const char* name;
  const char* hint;  // what is left to write; none: the section is there only where it has pieces
};
constexpr SectionHeading section_headings[] = {
    {"Summary", nullptr},
    {"Introduction", "What is known, and what is not."},
    {"Architecture", "Where your nodes ran."},
    {"Algorithms", "What you changed, or your own."},
    {"Implementation", "What you decided, and why."},
    {"Experiments", "Why these parameters, and what the figures show."},
    {"What broke", nullptr},
    {"Conclusions", "What follows, what does not, and what comes next."},
    {"How to repeat", nullptr},
    {"Scenarios", nullptr}};

}  // namespace

PaperPiece paragraph_piece(std::string latex) {
  const std::size_t height = 12 * (latex.size() / 56 + 1);
  return {std::move(latex) + "\n\n", height};
}

PaperPiece listing_piece(std::string_view heading, std::string_view code) {
  PaperPiece piece{fmt::format("\\smallskip{{\\scriptsize\\raggedright\\noindent\\textit{{{}}}"
                               "\\par\\nobreak\n",
                               escaped_latex(heading)),
                   16};
  std::istringstream lines{std::string(code)};
  for (std::string line; std::getline(lines, line);) {
    const std::size_t indent = std::min(line.find_first_not_of(' '), line.size());
    piece.latex +=
        fmt::format("\\codeline{{{}}}{{{}}}\n", indent / 2, escaped_latex(line.substr(indent)));
    piece.height += 8 * (line.size() / 52 + 1);
  }
  piece.latex += "}\\smallskip\n\n";
  return piece;
}

Paper::Paper(std::string title, std::string keywords)
    : title_(std::move(title)),
      keywords_(std::move(keywords)),
      height_(title_and_headings + 56 * (title_.size() / 44)),
      room_(paper_room) {}

void Paper::use_sixth_page() { room_ = paper_room + page_room; }

std::size_t Paper::height_of(const PaperPiece& piece) const {
  return piece.height + sources_cited(piece.latex).size() / 6;
}

bool Paper::has_room_for(const PaperPiece& piece) const {
  return height_ + height_of(piece) <= room_;
}

void Paper::add(Section section, const PaperPiece& piece) { add(section, piece, 0); }

void Paper::add(Section section, const PaperPiece& piece, std::size_t place) {
  if (piece.latex.empty() && piece.broad.empty()) return;
  if (!has_room_for(piece)) {
    ++crowded_out_;
    return add_to_supplement(section, piece, place);
  }
  height_ += height_of(piece);
  own_[static_cast<std::size_t>(section)].emplace(place, piece);
}

void Paper::add_to_supplement(Section section, const PaperPiece& piece) {
  add_to_supplement(section, piece, 0);
}

void Paper::add_to_supplement(Section section, const PaperPiece& piece, std::size_t place) {
  if (piece.latex.empty() && piece.broad.empty()) return;
  further_[static_cast<std::size_t>(section)].emplace(place, piece);
}

std::string Paper::joined(const Pieces& pieces) {
  std::string latex, broad;
  for (const auto& [place, piece] : pieces) {
    latex += piece.latex;
    broad += piece.broad;
  }
  return latex + broad;
}

// In the order in which they are cited.
std::string Paper::sources_cited(const std::string& latex) const {
  std::map<std::size_t, std::string> cited;
  for (const auto& [key, source] : sources_) {
    if (const auto at = latex.find("\\cite{" + key + "}"); at != latex.npos)
      cited[at] = fmt::format("\\bibitem{{{}}} {}\n", key, source);
  }
  std::string items;
  for (const auto& [at, item] : cited) items += item;
  return items;
}

std::string Paper::document(const std::string& title, const std::string& body) const {
  const std::string items = sources_cited(body);
  return fmt::format(
      "% Written by lockstep report --template ieee; what is left to write stands in comments.\n"
      "% pdflatex, twice, with Debian's texlive-publishers (without it an article).\n{}"
      "\\begin{{document}}\n\\title{{{}}}\n"
      "% Who you are.\n\\author{{\\IEEEauthorblockN{{Authors}}\\IEEEauthorblockA{{Affiliation}}}}\n"
      "\\maketitle\n\n{}{}\\end{{document}}\n",
      preamble, title, body,
      items.empty() ? "" : "\\begin{thebibliography}{99}\n" + items + "\\end{thebibliography}\n");
}

std::string Paper::text() const {
  std::string body = fmt::format(
      "\\begin{{abstract}}\n% Why this matters, and what you conclude.\n{}\\end{{abstract}}\n"
      "\\begin{{IEEEkeywords}}\n{}\n\\end{{IEEEkeywords}}\n\n",
      joined(own_[0]), keywords_);
  for (std::size_t i = 1; i < own_.size(); ++i) {
    const auto& [name, hint] = section_headings[i];
    if (hint == nullptr && own_[i].empty()) continue;
    body += fmt::format("\\section{{{}}}\n{}{}", name,
                        hint == nullptr ? "" : fmt::format("% {}\n", hint), joined(own_[i]));
  }
  body += fmt::format(
      "A supplement has {}the scenarios and the commands that repeat them.\n\n",
      further_[static_cast<std::size_t>(Section::experiments)].empty() ? "" : "further results, ");
  return document(title_, body);
}

std::string Paper::supplement() const {
  std::string body;
  for (std::size_t i = 0; i < further_.size(); ++i) {
    if (!further_[i].empty())
      body += fmt::format("\\section{{{}}}\n{}", section_headings[i].name, joined(further_[i]));
  }
  return document(title_ + ": supplement", body);
}

}  // namespace lockstep::sim
